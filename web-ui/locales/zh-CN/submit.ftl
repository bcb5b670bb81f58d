# 发布作业。

submit-heading = 发布作业
submit-lead = 由志愿者计算，由您的浏览器检查并合并结果。
submit-step-program = 要计算什么？
submit-step-data = 用哪些数据？
submit-step-post = 发布
submit-kept = 发布之前，浏览器会随时保存您填写的内容。以后查看结果需要您的密钥（一个小文件）。若您还没有密钥，发布时浏览器会自动生成，下一页会提醒您保存。

## 批准

submit-approval = 您还不能在此发布作业
submit-approval-what = 此服务器只接受经管理员批准的浏览器发布的作业。您仍可先填写表单：浏览器会保存内容。
submit-approval-ask = 申请批准
submit-approval-line = 请把下面这行发给管理员，由其在服务器上运行。完成后本页会自动更新。
submit-approval-own = 这是您自己的服务器吗？请自己在服务器上运行这行命令，或打开服务器启动时显示的链接。
submit-approval-done = 管理员已批准此浏览器，您可以发布作业了。
submit-lacks-approval = 管理员须先批准您的浏览器：请看本页顶部。

## 程序

submit-kind = 程序的种类
submit-kind-ready = 现成的程序
submit-kind-own = 自己的函数
submit-program = 程序
submit-program-all = 所有程序
submit-program-choose = 请选择…
submit-program-loading = 正在读取程序列表…
submit-program-about = 关于此程序
submit-module-size = 大小
submit-module-hash = SHA-256
submit-module-imports = 导入
submit-module-no-imports = 无
submit-module-reduce = 结果
submit-module-licence = 许可证
submit-module-source = 源代码
submit-module-accepted = 已检查：它只能计算，没有网络和时钟，只能读取您提供的文件。
submit-module-plain = 它没有清单，因此视为普通工具：读标准输入，写标准输出。
submit-upload = 上传自己的程序
submit-upload-file = 选择程序（.wasm）
submit-upload-what = 面向 WASI preview 1 的模块，可由 Rust、C 或 Go 等编译而成。清单（.json）若是单独的文件，请一并选择。程序在本浏览器中检查。
submit-docs = 如何编写程序（英文）
submit-upload-size = 上传时大小
submit-upload-hash = 上传时 SHA-256
submit-upload-changed = 为使所有人得到相同的结果，已作如下修改：
submit-upload-metered = 它会统计所执行的指令数
submit-upload-canonical = { $count } 处浮点运算在各处给出相同的 NaN
submit-upload-frames = { $count } 个函数共用一个栈预算
submit-upload-grows = { $count } 处内存增长受作业上限约束
submit-upload-dropped = 已去掉 { $size } 的名称和调试信息
submit-upload-may-fail = 运行时，以下情况可能与它的预期不同：
submit-caveat-unsupported = { $functions }：一律回答“不支持”（52）。
submit-caveat-files = 文件：只有带文件或参数扫描的作业才能列出和写入文件。其他作业只有 /common，且仅在有共享文件时存在。
submit-caveat-clock = 时钟：为模拟时钟。每次读取前进一微秒，休眠立即返回。
submit-caveat-random = 随机数：同一任务的每位志愿者得到的都相同。
submit-caveat-recursion = 递归：最多 4,096 层调用，局部变量多时更少。
submit-caveat-growth = 内存：超过 { $mib } MiB 的增长会被拒绝。
submit-caveat-initial = 内存：每个任务一开始就需要 { $mib } MiB，而上限是 { $limit } MiB。
submit-reduce-none = 所有任务的结果依次相接
submit-reduce-final = 最后在本浏览器中合并
submit-reduce-associative = 随结果到达在本浏览器中逐步合并

## 自己的函数

submit-function = 自己的函数
submit-function-language = 语言
submit-function-example = 示例
submit-function-own = 自己写的
submit-function-map = 得到数据中的一行文本。请返回您想从这一行得到的内容；若不返回任何内容，则略去这一行。
submit-function-reduce = 可以不写。若结果需要汇总所有行，例如求总和，请写上它。它得到 map 返回的所有行，并返回最终结果。
submit-function-lines = reduce 得到的每一行都是文本：可用 { $number } 转成数字，或用 { $object } 转成对象。
submit-function-map-row = 可代替 map，得到表格（CSV 或 TSV）的一行，按表头中的列名取单元格。可用 { $number } 读取数字。
submit-function-map-lines = 一次得到多行。若在其中先求和，分享的结果就只显示总和。
submit-function-limits = 函数不能使用网络和时钟，只能读取您提供的文件，因此在每台计算机上得到的结果都相同。
submit-function-line = 函数的第 { $line } 行：
submit-function-go = 转到此行
submit-example-days = 超过限值的天数
submit-example-totals = 各组总和
submit-example-longest = 每行中最长的词
submit-example-dice = 掷骰子

## 数据

submit-input-kind = 数据来源
submit-input-files = 文件
submit-input-text = 文本
submit-input-range = 数字
submit-input-parameters = 参数扫描
submit-input-source = 已发布的数据
submit-input-text-paste = 在此粘贴文本
submit-input-example = 填入示例
submit-files-choose = 选择文件
submit-folder-choose = 选择文件夹
submit-files-drop = 也可以把文件或文件夹拖到这里。
submit-files-chosen = { $count } 个文件，{ $size }
submit-files-more = 以及另外 { $count } 个
submit-range-start = 第一个数字
submit-range-end = 到（不含）
submit-range-chunk = 每个任务的数字个数
submit-source-name = 数据名称
submit-source-what = 例如 logs 表示最新版本，logs@7 表示第 7 版。
submit-source-version = 第 { $version } 版，{ $size }
submit-source-all = 所有已发布的数据
submit-args = 设置
submit-args-plain = 参数，每行一个
submit-args-braces = { $braces } 代表任务的输入文件。写入 out/ 的文件就是它的结果。
submit-args-no-braces = 如果工具需要文件名，请在下方选择以文件形式获取结果。此时 { $braces } 代表输入文件。
submit-args-choose = 请选择…
submit-args-default = { $value }（默认）
submit-args-yes = 是
submit-args-no = 否
submit-args-whole = 请输入 { $min } 到 { $max } 之间的整数。
submit-args-number = 请输入 { $min } 到 { $max } 之间的数字。
submit-args-too-long = 文本过长。
submit-sweep = 扫描参数，每行一个
submit-sweep-what = 每种组合是一个任务，对应结果中的一行。1..100 表示 1 到 99。
submit-sweep-function = 函数通过 mapRow（Python：map_row）以一行的形式得到它。
submit-sweep-tool = 请在程序参数中需要该值的位置写上 { $braces }。
submit-sweep-file = 选择参数表（CSV）
submit-sweep-file-what = 表头是参数名，每行是一种组合。
submit-more = 更多文件
submit-more-sweep = 更多文件和参数扫描
submit-more-what = 每个任务都能按路径读取这些文件，例如 data/model.bin。志愿者也能读取它们。
submit-more-wheels = 您的函数可以导入在这里添加的 Python 文件和 wheel（.whl）。用 pip download NAME 可下载软件包的 wheel。
submit-more-files = 添加文件
submit-more-folder = 添加文件夹
submit-more-remove = 移除
submit-more-output = 以文件形式获取结果：把每个任务打印的内容或写入 out/ 的文件打包为 zip。

## 任务

submit-preview-working = 正在检查…
submit-preview-progress = 正在读取您的数据：{ $done } / { $total }
submit-preview-tasks = { $count } 个任务
submit-preview-bytes = ，共 { $total }，最大的 { $longest }
submit-preview-what = 每个任务是工作的一部分，由多名志愿者计算，其中多数人的结果必须相同。
submit-preview-first = 第一个任务的开头：
submit-input-changes = 输入：{ $changes }
submit-input-warning = 警告：{ $warning }
submit-input-pasted = 粘贴的文本
submit-input-shared = 共享文件
submit-input-unpacked = 已解压（{ $packing }）：{ $files }
submit-input-decoded = 已由 { $encoding } 转为 UTF-8：{ $files }
submit-input-mark = 已去掉字节顺序标记：{ $files }
submit-input-crlf = 行尾已由 CR LF 改为 LF：{ $files }
submit-input-cr = 行尾已由 CR 改为 LF：{ $files }
submit-input-rows = 已略去 CSV 表头上方的内容：{ $files }
submit-input-comments = 已略去注释行（;）：{ $files }
submit-input-system = 已略去系统文件：{ $files }
submit-input-empty = 已略去空文件：{ $files }
submit-input-secret = 输入中的这些文件可能含有密码或密钥：{ $files }。其他人可以读到您提交或发布的内容
submit-input-links = 已略去链接：{ $files }
submit-input-stays-packed = 已压缩（{ $packing }），程序读到的仍是压缩内容：{ $files }。若程序读取文本，请先解压
submit-input-stays-encoded = 编码为 { $encoding }，程序读到的仍是该编码：{ $files }。若程序读取文本，请另存为 UTF-8
submit-input-keeps-mark = 开头有字节顺序标记，程序也会读到它：{ $files }
submit-input-nul = 含有 NUL 字节，因此不是文本，其字节保持不变：{ $files }
submit-input-damaged = 含有无法识别的字符，按 U+FFFD 读取：{ $files }
submit-input-rtf = 是 RTF 文档，其中的代码也会当作文本读取：{ $files }。请另存为纯文本
submit-input-residues = 序列中含有字母、*、- 和 . 以外的字符：{ $files }（第 { $line } 行）
submit-input-not-utf8 = 不是 UTF-8：{ $files }（第 { $line } 行）；其字节保持不变。它可能是 { $encoding }：请另存为 UTF-8，或用此命令转换：{ $command }
submit-input-not-utf8-unknown = 不是 UTF-8：{ $files }（第 { $line } 行）；其字节保持不变。若是旧编码的文本，请另存为 UTF-8，或用 iconv 转换
submit-parts-short = 一个任务约需 { $seconds } 秒。任务太短会浪费时间，请分得大一些。
submit-parts-long = 一个任务约需 { $seconds } 秒。若有志愿者离开，损失会很大，请分得小一些。
submit-parts-use = 使用 { $split }
submit-sized = 计算量较大，因此已拆成更小的任务，尽量每个约 10 秒。
submit-sized-whole = 任务耗时较长。拆得更小会得到不同的结果，因此保持不变。

## 先在这里测试

submit-try-first = 在此测试第一个任务
submit-try-function = 用前几行测试
submit-try-what = 测试在本浏览器中运行，不发送任何内容。
submit-try-function-what = 测试在本浏览器中运行 map 和 reduce，不发送任何内容。
submit-try-stop = 停止
submit-try-runs = 正在运行…
submit-try-works = 运行成功。
submit-try-doubtful = 已运行完毕，但结果可能有误。请看下面的提示。
submit-try-failed = 程序出错并停止。
submit-try-reduce-failed = map 运行成功，但 reduce 出错并停止。
submit-try-why = 原因：{ $why }。
submit-try-used = { $seconds } 秒，内存 { $mib } MiB。
submit-try-mapped = map 返回内容的开头：
submit-try-mapped-nothing = map 没有返回任何内容。
submit-try-reduced = 经 reduce 得到的结果的开头：
submit-try-output = 结果的开头：
submit-try-no-output = 没有结果。
submit-try-stderr = 程序的消息：
submit-try-files = 最先输出的文件：
submit-hint = 关于 { $function } 的提示：
submit-hint-nothing = 它没有返回任何内容。末尾是否写了 return 和返回值？
submit-hint-cut = 结果会随数据切分成任务的位置而改变。每个任务只能看到自己的那些行。请用 mapRow（Python：map_row）读取表格，并在 reduce 中汇总各行。
submit-hint-joined = 数字似乎被当作文本连在了一起：“1” + “2” 得到 “12”。请先转成数字再相加。
submit-hint-not-a-number = NaN 表示“不是数字”。参与计算的某个值不存在，或者不是数字。
submit-hint-object = “[object Object]” 是被转成文本的对象。请直接返回该对象，或只返回需要的部分。
submit-hint-missing = “{ $value }” 表示某个值不存在。请检查字段的名称。

## 发布

submit-job-title = 标题
submit-job-title-what = 志愿者会看到。
submit-face = 谁可以看到此作业？
submit-face-nothing = 只有您
submit-face-progress = 所有人可以看到进度
submit-face-result = 所有人可以看到进度和结果
submit-face-draws = 此程序会生成图片。能看到进度的人也能看到图片。
submit-face-common = 所有人还能读到作业的共享文件，或您自己的函数。
submit-face-show-outputs = 显示前几行
submit-face-purpose = 它有什么用？
submit-face-purpose-what = 所有人都能读到。
submit-face-by = 由谁发布？例如您的名字或班级。
submit-who-understood = 我明白：志愿者和本服务器能读到我的数据。
submit-ledger-keeps = 设置和参数会永久保存在公开账本中，即使删除作业也是如此。
submit-price = 免费
submit-price-time = 免费，所需时间：{ $time }
submit-time-measuring = 浏览器正在测量一个任务需要多久…
submit-time-here = 只用这台计算机需要 { $time }，命令为
submit-time-faster = 只用这台计算机更快，需要 { $time }，命令为
submit-time-limits = 如果部分志愿者不接受这些上限的任务，志愿者所需的时间会更长。
submit-time-longer = 测试未运行到结束，作业实际耗时可能长得多。
submit-post = 发布作业
submit-no-volunteers = 目前没有人连接。作业会等到志愿者到来。
submit-volunteers = 目前已连接 { $count } 名志愿者。
submit-lacks-program = 请先选择程序。
submit-lacks-data = 请先选择数据。
submit-lacks-parameters = 请先输入参数。
submit-lacks-arg = 请先填写“{ $name }”。
submit-wrong-arg = 请改正“{ $name }”。
submit-lacks-function = 请先编写函数。
submit-lacks-title = 请输入标题：所有人都会看到。
submit-lacks-consent = 请先勾选“我明白”。
submit-uploading = 正在上传：{ $done } / { $total }

## 高级

submit-advanced = 高级
submit-advanced-chosen = 每个任务 { $k } 名志愿者，{ $policy }，{ $limits }，{ $file }
submit-advanced-balanced = 均衡选择
submit-advanced-policy = 自选志愿者
submit-advanced-standard = 标准限制
submit-advanced-limits = 自定限制
submit-advanced-no-file = 无共享文件
submit-advanced-file = 有共享文件
submit-trust = 每个任务的志愿者数
submit-trust-level = { $k } 名志愿者，其中 { $m } 名须一致
submit-trust-odds = 若每 100 名志愿者中有 { $percent } 名串通作弊，约每 { $tasks } 个任务有 1 个出错。
submit-trust-least = 至少三名：只有两名时无法形成多数。
submit-trust-share = 假设 { $percent }% 的志愿者串通作弊
submit-trust-percent = { $percent }%
submit-trust-fewer = 假设作弊者更少
submit-trust-more = 假设作弊者更多
submit-trust-honest = 若无人作弊，就不会有错误的结果被接受。
submit-trust-price = 代价：约为计算一遍的 { $runs } 倍工作量。
submit-trust-time = 时间：
submit-trust-time-how = 时间按此浏览器中的测试、志愿者最近运行此程序的速度和已连接的人数估计。其他作业可能需要其中一部分。
submit-trust-assumes = 估算的前提
submit-trust-assumption = 假设所有作弊者给出同一个错误结果，且志愿者随机选出。单独作弊者几乎总会被否决。所数的是密钥：服务器把每个任务交给不同的网络，但无人能证明不同的密钥就是不同的人。
submit-trust-formula = 公式：
submit-policy = 如何选择志愿者
submit-policy-balanced = 均衡：优先选择可靠且快速的志愿者，也给新人机会。
submit-policy-random = 随机：人人机会相同。
submit-policy-fast = 快速：最快的志愿者优先。
submit-policy-proven = 可靠：只选记录良好的志愿者。人数不足时作业会等待。
submit-policy-diverse = 多样：尽量来自不同的网络、浏览器和计算机。
submit-policy-pool = 私人群组：只限其成员。成员和管理员能读到您的数据。
submit-policy-pool-name = 群组名称
submit-referee = 若 15 名志愿者对某个任务仍无法一致，由服务器裁定。账本会记录。
submit-parts = 数据
submit-split = 如何拆分
submit-split-what = 例如 lines:64KiB，或用 lines:count=100 表示每个任务 100 行。留空则由测试决定。
submit-split-takes = 程序接受：
submit-common = 选择共享文件
submit-common-what = 每个任务都能以 /common 读取它。
submit-fresh = 之前的结果
submit-fresh-what = 如果您之前的作业计算过同样的内容，会直接取用其结果。
submit-fresh-choose = 全部重新计算
submit-limits = 每个任务的限制
submit-limits-what = 留空即用程序默认。
submit-limit-memory = 内存，例如 256MiB
submit-limit-memory-wrong = 请输入 64KiB 到 2GiB 之间的大小。
submit-limit-output = 结果，例如 16MiB
submit-limit-output-wrong = 请输入不超过 64MiB 的大小。
submit-limit-wall = 时间（秒）
submit-limit-wall-wrong = 请输入秒数（例如 120）或时长（例如 30min、6h）。
submit-limit-fuel = 指令数，例如 2e9
submit-limit-fuel-wrong = 请输入整数，例如 2e9。
submit-seed = 随机数种子
submit-seed-wrong = 请输入整数，或 64 位十六进制数。
submit-line = 用命令行发布同一作业
submit-line-how = 粘贴的文本请先存为 input.txt，自己的函数请按命令中的名称保存。

## 密钥

submit-key = 您的密钥
submit-key-what = 您的密钥签署您的作业和您发布的数据。查看结果、发布数据的新版本都需要它。
submit-key-looking = 正在查找您的密钥…
submit-key-make = 生成密钥
submit-key-name = 密钥
submit-key-kept = 保存方式
submit-key-in-webcrypto = 安全地保存在本浏览器中
submit-key-wrapped = 加密后保存在本浏览器中
submit-key-in-memory = 未保存：关闭本页后即丢失
submit-key-save-now = 请现在就保存密钥文件，以后无法再导出。有了此文件，在任何浏览器和命令行中都能使用您的作业和数据。
submit-key-save = 保存密钥文件
submit-key-saved = 密钥文件已保存。在关闭本页之前可以再次保存。
submit-key-earlier = 此浏览器以前的密钥
submit-key-use-earlier = 重新使用
submit-key-safe = 我已保存
submit-key-load = 载入密钥文件
