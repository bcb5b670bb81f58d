# 发布的数据。

data-heading = 已发布的数据
data-lead = 可以把它用于作业，也可以发布您自己的数据。旧版本可以保留，因此结果可以重现。
data-followed = 您关注的数据
data-all = 全部数据
data-search = 搜索数据
data-loading = 正在读取数据…
data-unreachable = 服务器没有正常响应。本页会继续重试。
data-none = 没有找到数据。
data-truncated = 还有更多，请用搜索查找。
data-newest = 最新版本
data-version = 版本
data-version-at = { $version }，{ $at }
data-size = 大小
data-jobs = 作业数
data-follow = 关注
data-following = 已关注
data-is-new = 有更新
data-all-versions = 全部 { $count } 个版本
data-all-jobs = 全部 { $count } 个作业
data-differs = 这份数据本应与 { $name } 相同，但自 { $since } 起不同。
data-list-line = 使用命令行

## 发布

data-publish = 发布数据
data-publish-what = 别人可以把它用于作业、关注它并保存副本。谁可以读取由您决定。
data-publish-next = 发布下一个版本
data-publish-now = 发布
data-name = 名称
data-name-rule = 请输入 2 到 40 个字符的名称：小写字母 a–z、数字或连字符，以字母开头。
data-reach-readers = 仅限我允许的密钥
data-reach-everybody = 所有人
data-more-settings = 更多设置
data-keep-before = 与之前相同，首次为全部
data-keep-all = 全部
data-keep-newest = 最新的 { $count } 个
data-keep-what = 此版本发布后，不保留的版本的数据会被删除。
data-split-what = 例如 csv:1MiB。留空即按之前的方式拆分，这样一处修改只改变少数数据块。首次发布时，带表头的 CSV 和 TSV 文件按表格拆分，其他文件按行拆分。
data-key = 您的密钥
data-lacks-files = 请选择要发布的文件。
data-lacks-key = 请先生成密钥。
data-lacks-key-file = 请先保存密钥文件。
data-reading = 正在读取文件…
data-uploading = 正在上传：{ $done } / { $total }
data-recording = 已全部上传，正在记入账本…
data-published = 第 { $version } 版已发布。
data-unchanged = 与第 { $version } 版相比没有变化。
data-lost-original = 它未标记为副本，因为您的密钥已不能读取原数据：

## 一份数据

data-unknown = 这里没有这份数据。
data-down = 已下架：{ $why }
data-use = 用于作业
data-line = 用命令行保存副本
data-facts = 详细信息
data-size-in-chunks = { $size }，{ $count } 个数据块
data-signed-by = 签署者
data-owners = { $count } 位所有者，数据完全相同
data-versions = 版本
data-published-at = 发布时间
data-changed = 变化
data-changes = 新数据块：{ $count } 个中的 { $new } 个，{ $size }
data-dropped = 已不再保留
data-chain = 它的来源，以及由它得出的数据
data-chain-version = 第 { $version } 版，{ $at }
data-chain-above = 见上
data-chain-down = 已下架
data-chain-made = 由运行 { $run } 根据 { $name } 的第 { $version } 版生成
data-chain-behind = 尚未跟上：{ $name } 已有第 { $version } 版
data-chain-cut = 内容较多，此图未全部显示。
data-behind = 这不是最新结果
data-behind-function = 尚未跟上：函数、程序或其参数已更改
data-behind-correction = 尚未跟上：其中一部分已被证实有误
data-behind-unknown = 可能尚未跟上：链条过长，无法全部检查
data-withheld = 在被确认或替换之前，这里不显示这份数据。
data-behind-through = { $what }（经由 { $name }）
data-behind-job = 发布 { $name } 的常驻作业：
data-written-by = 有一个常驻作业也在发布这份数据，它的下一次结果会取代您发布的内容。如果它会扩大读者范围或减少保留的版本，它将暂停。
data-combined-old = 已有比下方更新的版本。请重新合并结果。
data-combined-empty = 结果为空。
data-combine = 合并结果
data-combine-what = 这份数据由一个作业分部分发布。您的浏览器可以把它们合并起来。
data-combining = 正在下载：{ $done } / { $total }
data-to-newest = 最新
data-to-older = 更早
data-uses = 谁在使用
data-unused = 还没有作业使用过它。
data-of-version = 第 { $version } 版

## 读者

data-access = 您可以读取吗？
data-access-key = 只有所有者允许的人才能读取这份数据。请先生成密钥，或载入您的密钥。
data-access-looking = 正在询问服务器…
data-access-none = 只有所有者允许的人才能读取这份数据。您可以提出请求。
data-access-granted = 您可以读取这份数据。
data-access-until = 您可以读取这份数据，直到 { $until }。
data-access-asked = 您已于 { $at } 提出请求。所有者允许后，本页会显示。
data-note = 您是谁，需要用它做什么
data-ask = 请求读取
data-readers = 谁可以读取
data-until = 直到 { $until }
data-take-back = 收回
data-taking-back = 收回后，对方不能再读取数据，也不能再用它发布新作业。此前保存的副本不会被删除。
data-wishes = 谁请求读取
data-days = 允许读取的天数（留空即无期限）
data-wrong-days = 天数须为 1 到 { $most } 之间的整数。
data-let-in = 允许
data-reader-key = 未提出请求者的密钥
data-reader-key-what = 对方可在“作业”页的“您的密钥”中找到，或运行：manyhands key show
data-wrong-key = 请输入完整的密钥，共 64 位十六进制数字。

## 下架

data-remove = 下架这份数据
data-remove-what = 此后任何人都不能读取它，它也不再接受新作业。已有的版本无法恢复。别人已有的副本不受影响。
data-remove-reason = 原因（所有人都能在账本中看到）
data-remove-now = 下架

## 副本

data-copies = 别人的副本
data-copy-equal = 与最新版本相同
data-copy-differs = 自 { $since } 起不同。
data-copy-chunks = 副本缺少的数据块：{ $lacking } 个。只有副本才有的数据块：{ $other } 个。
data-copy-which = 缺少的前几块：{ $chunks }。

## 表格的曲线图

data-chart = { $column }，最新的 { $rows } 行
data-chart-range = { $column }：从 { $lowest } 到 { $highest }
data-content = 开头几行
data-content-bytes = 这些数据不是文本，因此这里无法显示。
data-rows-label = 数据的各行
data-download = 下载（{ $size }）
data-download-excel = 下载 Excel 可直接打开的版本
data-download-stop = 停止下载
data-decline = 拒绝
data-requests-wait = 有 { $count } 人申请读取 { $name }
data-must-stay = 数据必须留在所有者手中，只需要总和？请使用：
