# 作业页面及其全屏视图。

job-heading = 作业
job-purpose = 用途
job-untitled = 未命名作业
job-loading = 正在读取作业…
job-uploading = 正在上传：{ $done } / { $total }
job-from-storage = 从存储节点读取，未经主服务器。未完成的任务在此页面不会有进展。
job-other-ledger = 到账本页面决定

## 帮忙

job-help = 帮忙计算此作业
job-help-project = 您的浏览器可以参与计算这个作业及同一项目中的其他作业。
job-help-what = 您的浏览器可以计算其中一部分，也可能分到其他作业的任务。

## 状态

job-stale = 本页显示的是 { $at } 的数据。{ $seconds } 秒后重试。
job-retry = 立即重试
job-reason-cancelling = 正在取消
job-reason-expired = 已过截止时间
job-reason-stopping = 管理员{ $who }正在停止它
job-reason-operator = 由管理员{ $who }停止
job-reason-inputs = 数据未及时上传
job-reason-source = 已无权读取其数据
job-reason-program = 开始之前程序已被撤回
job-reason-policy = 开始之前选择策略已被撤回
job-reason-deleted = 其数据已应要求删除
job-reason-failures = 失败的任务过多
job-reason-lost = 服务器丢失了它所需的数据，请重新提交
job-reason-contradicted = 发现了错误的结果，正在重新计算
job-announced = 至少 { $percent }% 的任务已结束。
job-announced-all = 所有任务都已结束。

## 进度

job-progress = 进度
job-done-of = 个任务已完成，共 { $count } 个
job-answering =
    { $count ->
        [0] 没有志愿者响应。
       *[other] { $count } 名志愿者正在响应。
    }
job-left = 预计还需 { $time }。
job-unconfirmed = { $count } 个结果等待确认。
job-quiet = 已有 { $time }没有新结果。
job-took =
    { $reused ->
        [0] 用时 { $time }。
       *[other] 用时 { $time }，其中 { $reused } 个结果取用自之前的作业。
    }
job-alone = 只用这台计算机的 { $cores } 个核心在沙箱中计算，约需 { $time }。
job-slower = 志愿者比本机更慢。
job-time-seconds = { $amount } 秒
job-time-minutes = { $amount } 分钟
job-time-hours = { $amount } 小时
job-done-line = { $count } 个任务中已完成 { $done } 个
job-reuse = { $count } 个结果中有 { $taken } 个取用自之前的作业
job-reuse-why = 为何无法使用之前的结果
job-reuse-group = { $count } 个任务：{ $why }
job-reuse-new-input = 新的数据
job-reuse-not-shared = 之前的作业不共用其结果
job-reuse-program = 程序或其版本不同
job-reuse-args = 参数不同
job-reuse-common-file = 共用文件或函数不同
job-reuse-seed = 随机数种子不同
job-reuse-memory = 内存上限不同
job-reuse-policy = 志愿者的选择方式不同
job-reuse-referee = 只有其中一个作业允许服务器在志愿者无法一致时裁定
job-reuse-trust = 每个任务的志愿者比之前多
job-reuse-fuel = 每个任务的计算量上限比之前低
job-reuse-output = 结果大小上限比之前低
job-reuse-failed = 之前失败过
job-reuse-void = 之前的结果有误
job-reuse-output-deleted = 之前的结果已被删除
job-reuse-audited = 再次计算：为了核对之前的结果，或因其存疑
job-picture-so-far = 目前的图像。{ $count } 个任务中已完成 { $done } 个。
job-tasks-so-far = { $count } 个任务：{ $done } 个已完成，{ $failed } 个失败
job-helpers =
    { $count ->
        [0] 尚无已确认的结果
       *[other] 至今已有 { $count } 名志愿者帮过忙
    }
job-helpers-ended =
    { $count ->
        [0] 没有人帮忙
       *[other] { $count } 名志愿者帮了忙
    }
job-helpers-more = 另外 { $count } 名
job-invite = 邀请志愿者：
job-invite-nobody = 其他设备需要 https 地址才能帮忙。管理员{ $who }可以运行：

## 全屏

job-screen = 大屏幕
job-screen-back = 返回作业
job-screen-join = 用手机或电脑一起帮忙：
job-screen-code = { $address } 的二维码
job-screen-no-code = 无法绘制二维码，请直接输入地址。
job-screen-new = { $name }，新加入

## 结果

job-result = 结果
job-result-ready = 已就绪
job-result-so-far = { $count } 个任务中已合并 { $done } 个
job-result-reducing = 正在合并结果…
job-result-stop = 停止
job-result-again = 合并结果
job-result-incomplete = { $missing } 个任务没有结果。
job-result-first = 任务 { $task }：
job-result-partial = 显示部分结果
job-result-missing = 此结果不完整：缺少 { $missing } 个任务。
job-result-equal-runs = 仅“{ $name }”不同的各次运行都得到了相同的结果。如果它们本应不同，请用这个参数作为随机数的种子，而不要用常量。
job-result-equal-labels = 仅“{ $name }”不同的各次运行都得到了相同的结果。取自时钟的种子在每个任务中都相同，请把这个参数作为种子传给程序。
job-result-repeated-points = 此作业有 { $count } 个参数组合是重复的。相同的组合总是得到相同的结果，使用随机数时也是如此。如需不同的运行，请添加一列为它们编号。
job-result-download = 下载
job-result-zip = 下载 { $count } 个文件（zip）
job-result-download-original = 文本
job-result-download-combined = 合并后的输出
job-warnings = 程序在 { $count } 个任务中给出的消息
job-warnings-what = 这是程序运行时输出的消息。它们来自志愿者，未经任何人验证。
job-preview-none = 此类结果无法在此显示。请下载。
job-preview-image = 图像形式的结果
job-preview-loading = 正在读取结果…
job-preview-cut = 只显示开头。其余部分请下载结果查看。
job-chart = 最大值：{ $column }
job-rows-label = 结果的各行
job-rows-search = 在 { $count } 行中搜索
job-rows-column = 第 { $number } 列
job-rows-none = 没有找到。
job-rows-shown = 第 { $from } 至 { $to } 行，共 { $found } 行
job-rows-first = 回到开头几行
job-rows-next = 后面的行
job-files-shown = 第 { $from } 至 { $to } 个文件，共 { $count } 个
job-files-previous = 前面的文件
job-files-next = 后面的文件
job-files-save = 下载 { $name }
job-files-input = 来自
job-files-printed = zip 中还包含程序打印的内容。
job-files-no-preview = 无预览

## 密钥

job-key = 您的密钥
job-key-save-now = 请保存密钥文件。
job-key-why = 换浏览器或地址后，需要您的密钥才能打开此作业。
job-key-save = 保存密钥文件
job-key-saved = 已保存。有了此文件，就能在任何浏览器中打开您的作业。
job-key-safe = 我已保存

## 已检查的内容

job-checked = 在您的浏览器中检查
job-checked-signatures = 已检查签名和账本：{ $count } 个任务中的 { $good } 个。
job-checked-only-signatures = 只检查了签名和账本（{ $count } 个任务中的 { $good } 个）。这并不说明结果正确。
job-checked-no-result = 没有任何任务产生结果。
job-checked-sampling = 签名和账本没有问题。您的浏览器正在重算样本。
job-checked-nothing = 您的浏览器会检查收到的每个结果。
job-checked-what = 检查了什么
job-checked-votes = { $agree } 个签名结果一致，每个任务至少 { $least } 个。不同的密钥：{ $keys } 把。
job-checked-outvoted = 另有 { $count } 个结果不同，未被计入。
job-checked-ledger = 结果记录在公开账本中。账本共有 { $size } 条记录，由以下存储节点签署：{ $names }。
job-checked-ledger-link = 查看账本
job-checked-open = 还有 { $count } 个已结束的任务正在账本中查找。
job-checked-answers = { $count } 个任务以退出码结束，而该退出码对此程序算作结果。
job-checked-not-good = { $count } 个任务在多台电脑上以相同方式失败。
job-checked-failed = { $count } 个任务没有志愿者一致认同的结果。
job-checked-one-network = { $count } 个任务有两名志愿者来自同一网络（由服务器报告）。
job-checked-unproven = { $count } 个任务由新志愿者决定（由服务器报告）。
job-checked-here = 最终结果在本浏览器中合并，而不是在服务器上。
job-checked-not = 这并不证明答案正确，也不证明不同的密钥就是不同的人。
job-broken = 未通过验证：规则被违反
job-broken-what = 服务器发来的内容未经签署，或不在账本中。请不要相信此作业的任何内容。请告知管理员{ $who }，并保留以下内容：

## 证明

job-proof-save = 保存证明
job-proof-what = 一个小文件，他人可以用它离线检查志愿者一致得出的结果。
job-proof-making = 正在取得并检查证明…
job-proof-saved = 已检查并保存。可拖到账本页面上，或用命令行检查。
job-proof-save-policy = 保存签署者名单
job-proof-policy = 从未访问过此账本的人还需要此文件，其中说明谁的签名有效。
job-proof-lines = 检查证明（两个文件放在同一文件夹中）：
job-proof-original = 请使用通过“文本”或“合并后的输出”保存的文件。CSV 和 Excel 文件经过转换，因此不会匹配。
job-proof-result = 检查某个文件是否为在此合并的结果：

## 失败的任务

job-failures = { $count } 个任务中有 { $failed } 个失败
job-failures-tasks = { $count } 个任务：
job-failures-first = 打开任务 { $task }
job-failures-words = 程序的消息（未经任何人验证）：

## 操作

job-acts = 操作
job-share = 分享
job-share-close = 关闭
job-share-link = 结果的链接
job-share-make = 生成链接
job-share-end = 收回链接…
job-share-end-question = 收回此链接？
job-share-end-effect = 所有持有它的人都将无法再使用它。新的链接会有不同的地址。
job-share-end-yes = 收回链接
job-share-end-no = 保留链接
job-share-days = 有效天数（可不填）
job-share-days-kept = 留空则保留当前的截止日期。
job-share-limit = 设置
job-share-until = 有效期至 { $time }。
job-share-no-end = 没有期限。
job-share-outputs = 能看到结果的人也会得到每个任务的输出，其中的信息可能远多于结果本身。
job-share-outputs-begin = 输出的开头：
job-share-computed-here = 其他人看不到此结果，因为其中有一部分只在此浏览器中计算过。志愿者完成所有任务后，他们才能看到结果。在此之前，请下载结果并发送文件。
job-share-wrong = 其他人看不到此结果，因为已知它是错误的。
job-share-unfinished = 其他人暂时看不到完整的结果：{ $count } 个任务中，服务器上有 { $done } 个的结果。
job-audience-expired = 这个作业的数据已过期。下列数据只有在仍有副本时（例如其他作业还在使用）才可能被读取。
job-audience-private-files = 访客可能需要您添加的文件才能生成结果，而这些文件尚未公开。在您于下方公开输入之前，项目不会把此结果列为已发布。
job-notify = 结束时通知我
job-notify-here = 您可以在浏览器中完成这个作业：请选择“在这里计算”。
job-notify-stop = 停止通知
job-notify-on = 只要本页保持打开，作业结束或等待十分钟时您就会收到通知。
job-notify-refused = 此浏览器不允许在这里显示通知。请检查它对本站的设置。通知需要 https，大多数手机无法显示。
job-duplicate = 修改后重新发布
job-next-stage = 把结果用于新作业
job-priority = 优先级
job-priority-low = 低
job-priority-normal = 普通
job-priority-high = 高
job-priority-what = 只在您自己的作业之间起作用。
job-cancel = 取消作业…
job-cancel-question = 取消此作业？
job-cancel-kept = 不会再开始新任务。已有的结果会保留。
job-cancel-yes = 取消作业
job-cancel-no = 继续运行
job-delete = 删除作业…
job-delete-question = 永久删除此作业？
job-delete-what = 作业会停止。它及其重新运行的数据、文件、结果、标题和链接会从所有服务器上删除。
job-delete-kept = 公开账本会保留此作业的程序、参数和哈希。后续阶段会保留各自的结果副本。
job-delete-yes = 删除作业
job-delete-no = 保留作业
job-deleting = 正在删除作业
job-deleting-what = 部分服务器上仍有它的数据。离开本页面后，删除仍会继续。
job-deleted = 作业已删除
job-deleted-what = 所有服务器都已删除它的数据。
job-deleted-shared = 其他作业或数据集也需要的数据会保留，直到您把它们也删除。
job-deleted-back = 前往作业列表
job-shown = 公开页面和项目
job-saved = 已保存。
job-shown-title = 标题
job-shown-needs-title = 公开的作业需要标题。
job-shown-save = 保存
job-shown-saving = 正在保存…

## 他人的作业

job-other-key = 此作业属于他人
job-other-key-what = 只有发布者才能查看其结果。公开账本向所有人显示它的经过。
job-other-key-ledger = 在账本中查看
job-own-key = 这是您的作业吗？
job-link-ended = 此链接无效
job-link-ended-what = 发布者可能已收回链接，或者链接已过期。请向其索取新的链接。

## 任务与志愿者的结果

job-all-tasks = 全部 { $count } 个任务
job-task = 任务
job-task-state = 状态
job-task-seats = 结果
job-task-outcome = 如何结束
job-task-waiting = 等待中
job-task-running = 计算中
job-task-since = 计算中，始于 { $at }
job-task-recording = 正在记录
job-task-done = 已完成
job-task-failed = 失败
job-task-time = 在普通核心上约需 { $time }
job-task-agree = { $voted } 个中有 { $agree } 个一致
job-task-voted = { $chosen } 个中已收到 { $count } 个
job-task-details = 任务 { $task } · { $state }
job-tasks-loading = 正在读取任务…
job-tasks-none = 没有这样的任务。
job-tasks-failed-only = 只看失败的任务
job-tasks-first = 回到开头的任务
job-tasks-next = 后面的任务
job-seat = 轮次 · 志愿者
job-seat-verdict = 裁决
job-seat-agrees = 一致
job-seat-outvoted = 被否决
job-seat-secret = 已发送结果
job-seat-computing = 未发送结果
job-seat-test = 额外核对
job-dispute-void = 此结果先被接受，后被发现有误：服务器自行运行了该任务，并重新裁决。
job-dispute-referee = 服务器自行运行的结果：
job-seat-seconds = { $seconds } 秒
job-diff = 输出的不同之处
job-diff-first = 有 { $count } 个字节不同，第一个是字节 { $offset }（从 0 数起）。
job-diff-offset = 字节
job-log-of = 程序在 { $node } 的消息
job-log-unverified = 以下消息来自志愿者，未经任何人验证。
job-dissent = { $count } 个不同的结果未被计入
job-dissent-what = 这些志愿者签署的内容与多数人不同。结果相同则哈希相同。打开任务即可比较。
job-dissent-who = 谁
job-dissent-said = 其结果
job-dissent-accepted = 被采纳的结果
job-dissent-nobody = 没有多数
job-dissent-more = 共 { $count } 个，显示 { $listed } 个。

## 详细信息

job-details = 详细信息
job-program = 程序
job-program-withdrawn = 程序的这个版本已撤回：{ $reason }
job-program-newer = 程序有新版本：{ $version }
job-args = 参数
job-data = 数据
job-tasks = 任务
job-trust = 每个任务的志愿者数
job-policy = 如何选择志愿者
job-policy-balanced = 均衡
job-policy-random = 随机
job-policy-fast = 最快者（防作弊能力较弱）
job-policy-proven = 只选可靠的志愿者
job-policy-diverse = 尽量多样
job-policy-pool = 只限 { $name } 的成员
job-posted-at = 发布时间
job-ended-at = 结束时间
job-kept-until = 结果保留至
job-line = 命令行
job-id = 作业 ID
job-invite-devices = 让其他设备帮忙
job-invite-new-address = 那是一个新地址，本浏览器在那里没有密钥。请先在这里保存密钥文件，再打开服务器显示的链接，并在那里载入该文件。
job-invite-alone = 独自试用？加上这个选项重启服务器，作业就会继续：
job-here = 在这里计算
job-here-what = 您的浏览器会计算缺失、存疑或有误的任务。这些结果不经投票。
job-here-progress = 正在这里计算：{ $done } / { $count }
job-here-done = 已在这个浏览器中算完
job-result-unvoted-what = 有 { $count } 个任务只在这个浏览器中计算过。没有人检验过它们，账本里也没有记录。请下载结果：本页面不会保留它。在这里计算不会取消作业。
job-result-csv = CSV
job-result-json = JSON
job-result-xlsx = Excel
job-result-xlsx-making = 正在生成表格……
job-function = 函数
job-chart-draw = 绘制图表
job-chart-by = { $value }，按 { $x }
job-chart-by-two = { $value }，按 { $x }（横向）和 { $y }
job-chart-mean = 多行落在同一位置时，图表显示它们的平均值。
job-chart-thinned = 行数太多，无法逐行绘制，折线连接的是相邻各行中的最低值和最高值。
job-chart-cut = 图表容纳不下所有行。请用搜索选出一部分。
job-chart-change = 更改图表
job-chart-save = 保存图表（SVG）
job-chart-kind = 类型
job-chart-bars = 条形图
job-chart-lines = 折线图
job-chart-heat = 热力图
job-chart-value = 数值
job-chart-x = 分组依据
job-chart-y = 第二分组依据
job-chart-none = 无
job-result-incomplete-so-far = 尚不完整：目前已有的结果

## The verdict, its remedies, and the sample

job-verdict = { $headline }。
job-verdict-differs = { $count } 个结果与本机算出的不同。
job-verdict-liars = { $count } 个结果只有被查出作弊或被服务器裁定有误的志愿者签署。
job-verdict-disproved = { $count } 个结果与作业发布者或服务器算出的不同。
job-verdict-void = { $count } 个错误结果尚未替换。
job-verdict-contested = { $count } 个结果受到反驳，或缺少可信的多数。
job-verdict-computed = { $count } 个任务在本机算出，未经投票。
job-verdict-input-corrected = 它来自一个后来被更正的结果。
job-verdict-input-wrong = 它来自一个有误的早先结果。
job-verdict-miscompiled = 在本机不经编译运行时，有一个任务的输出不同。这是 Manyhands 的缺陷。
job-verdict-input-in-doubt = 它来自一个可能有误的早先结果。
job-verdict-searching = 刚有一名志愿者被查出作弊，服务器正在查找其投票。
job-verdict-round = 有多名志愿者被查出作弊，因此正在重新核对结果。
job-verdict-other = 此版本不认识服务器给出的原因。
job-verdict-no-sample = 本机没有重算任何任务。
job-verdict-no-further-sample = 本机没有重算其他任务。
job-verdict-offline = 没有协调器，就无法得知签署者是否被查出作弊，也无法得知结果或其输入后来是否被发现有误。
job-renewal-unknown = 需要先由早先作业的发布者更新其结果，然后才能重新计算这个结果。
job-renewal-cause = 早先的结果：
job-renewal-first = 首先要重新发布的作业：
job-renewal-command = 要更新它，其所有者可从这条命令开始：
job-renewal-standing = 常驻作业会自动发布更正后的数据。
job-doubt-differs = 此浏览器与志愿者算出不同结果的任务：{ $tasks }。
job-doubt-repairing = 受影响的任务正在重新核对。本页会自动更新。
job-doubt-no-volunteers = 正在等待其他志愿者核对受影响的任务。本页会自动更新。
job-doubt-held = 修复因暂停、配额或磁盘已满而搁置，之后会自动继续。
job-doubt-tell-owner = 请告知作业的发布者。只有发布者才能请服务器裁定。
job-doubt-no-compile = 请重新提交作业，并在“高级”中选择“不编译函数”。
job-doubt-upheld = 已请服务器裁定，它维持了志愿者的结果。服务器或此浏览器之一有误。请在另一台设备上核对，并告知运营者{ $who }。
job-doubt-appeal-failed = 服务器没有接受裁定请求。本页打开期间以及您下次访问时会自动重试。
job-doubt-not-saved = 此浏览器无法保存这一差异，您下次访问时可能不会再发现它。请记下这些任务。
job-doubt-no-repair = 服务器无法修复：{ $why }。
job-doubt-inputs = 输入已不再保存
job-doubt-grant = 对作业数据的访问权限已终止
job-doubt-program = 程序或选择策略已被撤回
job-doubt-stopped = 运营者{ $who }停止了算出这些结果的作业
job-doubt-ended = 作业已结束
job-doubt-appeal-limit = 此密钥本小时的裁定请求次数已用完
job-doubt-referee-off = 它未设置为自行运行有争议的任务
job-doubt-referee-unable = 它未能通过自行运行任务来裁定争议
job-doubt-volunteers-unable = 其他志愿者无法运行这些任务
job-doubt-other = 请重新加载本页以查看原因
job-doubt-rerun = 重新运行受影响的任务
job-result-withheld = 结果不可靠，因此已隐藏。
job-result-changed = 结果或对它的结论刚刚发生了变化，因此没有下载任何内容。
job-result-anyway = 仍然显示
job-checked-page = 本页本身来自服务器。如果您不信任服务器，请用命令行获取结果。
job-sample = 浏览器从 { $count } 个任务中随机重算了 { $done } 个，没有发现差异。
job-sample-odds = 若有 { $wrong } 个或更多任务出错，抽样 20 次中至少有 19 次能发现；更少的错误则可能漏掉。
job-sample-all = 此浏览器重算了全部 { $count } 个任务，没有发现差异。
job-sample-differs = 已从 { $count } 个任务中随机重算 { $done } 个。此浏览器发现了差异，因此其他任务也可能有误。
job-sample-problem = 样本中有一个任务无法在此运行。
job-sample-progress = 正在重算随机样本：{ $done } / { $count }
job-sample-skip = 跳过其余任务
job-sample-timed-out = 抽样重算已超时，完成了 { $done } / { $count }。
job-sample-skipped = 抽样重算已停止，完成了 { $done } / { $count }。
job-sample-continue = 继续重算
job-sample-failed-too = 重算了 { $count } 个任务，在本机也以相同方式失败。
job-deadline = 截止时间：{ $time }。
