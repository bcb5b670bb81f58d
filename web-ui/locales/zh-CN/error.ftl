# 为何不成功。

error-unreachable = 服务器没有响应。本页会继续重试。
error-busy = 服务器正忙。本页会继续重试。
error-try-again = 服务器没有响应，或者正忙。请重试。
error-not-found = 找不到，或不属于您。
error-expired = 此作业的结果保留到 { $until }，之后已删除。志愿者达成一致的内容仍可检查：请在账本页面查找该作业。
error-expired-some-time = 此作业的结果在结束后保留了若干天，之后已删除。志愿者达成一致的内容仍可检查：请在账本页面查找该作业。
error-not-approved = 本服务器不允许这把密钥发布或读取。请联系管理员{ $who }批准该密钥。
error-refused = 服务器拒绝了此请求。
error-not-understood = 无法理解服务器的回答。
error-other-ledger = 本服务器的账本与以前不同。
error-wrong-data = 这份数据来自一个存疑或有误的结果。原因和更新方法见它的页面。
error-tampered = 服务器给出的内容与签名不符，一概不采用。
error-no-key = 此浏览器还没有用于发布作业的密钥。
error-key = 无法使用该密钥。
error-key-unreadable = 此浏览器目前无法读取保存您密钥的存储。密钥没有改动，也没有生成新的密钥。请重启浏览器后重新打开本页，或载入密钥文件。
error-program = 无法使用该程序。
error-no-program = 请先选择程序。
error-no-input = 请先选择数据。
error-split = 输入无法这样拆分成任务。
error-sweep = 无法使用这些参数。
error-files = 无法使用此作业的文件。
error-args = 有参数不是该程序所接受的。
error-no-arg = 请填写该程序所需的参数。
error-too-large = 此文件过大。
error-policy = 请说明由哪个私人群组计算此作业。
error-limits = 某项上限、随机数种子或重算的任务数无效。
error-job = 不允许此作业。
error-input-changed = 输入已无法读取，或已改变。请重新选择。
error-guest = 程序出错，已停止。
error-stopped = 已停止。
error-browser = 此浏览器目前无法做到。请关闭其他标签页，或允许本站使用脚本和 WebAssembly。
error-details = 详细信息（英文）

## 如何解决

error-no-data = 您的数据是空的，或只有表头。
error-long-part = 从第 { $line } 行开始的部分太长，放不进一个任务。请把它分短，或换一种拆分方式。
error-open-quote = 从第 { $line } 行开始的 CSV 记录中有引号没有闭合。
error-not-fasta = 这不是 FASTA 格式：请查看第 { $line } 行。每条记录以 > 开头的一行起始，其下各行只含残基。
error-not-text = 此文件不是纯文本。文档请另存为纯文本（UTF-8）或 CSV，压缩包请先解压。
error-json-table = 此文件是 JSON 或 JSON Lines，而这里需要表格。请转换为 CSV，或用函数 mapValue 读取 JSON Lines。
error-header-row = “表头行”必须是表格开头附近某个非空行的行号。如果数据不按表格读取，或是已有列名的结果，请留空。
error-not-unpacked = 此文件是压缩文件，但无法解压。若文件完好，请先自行解压。
error-many-tasks = 这样任务过多。请分得大一些。
error-unknown-split = 没有这种拆分方式，或程序不接受它。
error-other-split = 数据按 { $found } 拆分，但这里需要 { $needed } 这样的拆分方式，请改填这种方式。若是已发布的数据，须由其所有者按这种方式重新发布。
error-old-program = 此程序的版本太旧，不能用于新的作业。请联系管理员{ $who }发布最新版本。
error-range = 请输入不带逗号的整数，后一个数须大于前一个。
error-long-range = 按这些设置，范围必须在 0..{ $end } 之内。
error-large-file = 它有 { $size }，最多允许 { $most }。
error-sweep-form = 请在每行写一个名称及其取值，例如 rate=0.1,0.2 或 seed=1..100。
error-many-points = 组合超过 { $most } 种。请减少取值。
error-unused-parameter = 请在程序参数中需要该值的位置写上 { $braces }，或去掉这个参数。
error-sweep-data = 它们不能与这种数据一起使用。请选择“参数扫描”，并在“更多文件”中添加数据。
error-native-wheel = 软件包 { $name } 含有原生代码，志愿者无法运行。请将其移除。文件名以 none-any.whl 结尾的 wheel 可以使用。
error-not-kept = 浏览器没有保存 { $name }。请重新选择或将其移除。
error-private-files = 汇总结果需要这些文件。请向作业的发布者索取链接。
error-posted-elsewhere = 无法在此复制此作业：服务器已不再保留其文件，文件超过 256 MiB，或无法从其任务还原文件。
error-not-repeatable = 带文件的作业只有读取已发布的数据时才能自动再次运行，且其结果不能发布。
error-no-module = 这不是 WebAssembly 模块。源代码须先编译。
error-key-file = 这不是作业发布者的密钥文件，或文件已损坏。志愿者的密钥文件不能打开作业：请选择发布作业后保存的那个文件。
error-long-run = 运行时间超过了 { $seconds } 秒的上限。
error-reduce = 合并结果时：{ $how }。
error-encoding = 有文件不是这种编码，所以没有转换。请换一种试试。
error-deleted = 这个作业的数据已被发布者或管理员删除。志愿者达成一致的内容仍可核验：请在账本页面搜索这个作业。
error-rules = 隐私求和的规则不允许这样做。
