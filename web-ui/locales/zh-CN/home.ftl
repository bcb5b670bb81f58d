# 首页：为何参与，以及本浏览器在计算什么。

home-title = 志愿计算
home-heading = 有些计算，一台电脑做不完。您的电脑可以帮忙。
home-lead = 人们在这里发布作业。此页面打开时，您的浏览器会计算其中一小部分。
home-safety = 它看不到您的文件，关闭此页面即停止。无需注册，无需安装。
home-name-section = 名称
home-name-optional = 可不填

## 按钮

home-buttons = 控制计算
home-start = 开始计算
home-continue = 继续
home-take-over = 改在此处继续
home-pause = 暂停
home-stop = 停止
home-at-once = 暂停和停止都立即生效。
home-finish = 完成这些任务后停止

## 所显示的作业

home-loading = 正在查找可显示的作业…
home-no-job = 目前没有公开作业正在运行。
home-no-job-start = 按“开始计算”，为下一个作业做好准备。如果您未加限制，浏览器也会计算非公开作业。
home-done = 共 { $count } 个部分，已完成 { $done } 个
home-ended = 结束于 { $time }。
home-parts-waiting = 等待中
home-parts-running = 进行中
home-own-parts = 您最近计算的部分
home-thanks =
    { $kind ->
        [drawn] 完成了：您绘制了
        [computed] 完成了：您计算了
       *[open] 您计算了
    }“{ $title }”的 { $count } 个部分。谢谢您！
home-unverified = 按服务器所提供的内容显示。
home-check = 在您的浏览器中检查

## 其他公开作业

home-other-jobs = 还有这些作业正在运行
home-finished-jobs = 最近完成的作业
home-all-jobs = 全部公开作业
home-percent = 已完成 { $percent }%
home-helpers = { $count } 名志愿者

## 服务器的数字

home-numbers = 本服务器最近 24 小时
home-numbers-here =
    { $count ->
       *[other] 名志愿者在线
    }
home-numbers-helped =
    { $count ->
       *[other] 名志愿者在最近 24 小时内提供了帮助
    }
home-numbers-results =
    { $count ->
       *[other] 个结果在最近 24 小时内通过验证
    }
home-numbers-jobs =
    { $count ->
       *[other] 个作业在最近 24 小时内完成
    }
home-numbers-hours = 每小时验证的结果
home-numbers-day-ago = 24 小时前

## 工作原理

home-how = 工作原理
home-how-cut = 大作业拆成许多任务
home-how-cut-what = 多数任务只需您的浏览器计算几秒，大型任务可能需要数小时。
home-how-agree = 每个任务由几个人计算
home-how-agree-what = 多数人得出相同的结果才算数。一台出错的电脑不会改变结果。
home-how-join = 各部分合成一个结果
home-how-join-what = 这在发布者的电脑上完成。
home-invite = 您自己的计算也太大了？
home-invite-what = 选择程序或写一个简短的函数，再添加数据，其余交给志愿者。
home-invite-link = 发布作业

## 正在运行

home-now = 正在运行
home-job = 作业 { $job }
home-uploaded-tool = 上传的工具 { $id }
home-for = 发布者：{ $by }
home-computing = 正在计算 { $count } 个任务
home-elsewhere = 另一个标签页正在计算。此页显示它的进度。
home-no-socket = 服务器有响应，但无法建立接收任务的连接（WebSocket）。浏览器是否曾就本站证书发出警告？如果是，iPhone 或 iPad 可能会拒绝此连接：请换一台设备，或请运营者{ $who }改用受信任的证书。否则多半是代理或防火墙阻止了连接：请换一个网络。
home-retry-now = 立即重试
home-notice = 消息：

## 为何没有运行

home-reason-never-started = 当前未运行。按“开始计算”即可开始。
home-reason-stopped = 已停止，连接已断开。
home-reason-starting = 正在连接…
home-reason-joining = 正在查找任务…
home-reason-reloaded = 页面重新加载后，计算已停止。按“开始计算”即可继续。
home-reason-other-tab = 另一个标签页已在计算。改在此处继续？
home-reason-no-work = 目前没有任务，有新任务时会自动开始。
home-reason-own-jobs = 目前只有您自己的作业，而自己的作业须由他人计算。
home-reason-seat-rules = 您已完成目前任务中属于您的部分，现在由其他人确认结果。有新任务时会自动开始。
home-reason-backoff = { $seconds } 秒后有新任务。
home-reason-draining = 服务器正在关闭，不再分配新任务。
home-reason-fetching = 正在准备下一个任务
home-downloading = 正在下载：{ $done }，共 { $total }
home-compiling = 正在编译程序：已用 { $seconds } 秒
home-preloaded = 已准备好运行 { $programs }
home-reason-finishing = 正在完成当前任务，然后停止
home-reason-distributing = 已暂停：您自己的作业正在本浏览器中打开。
home-reason-frozen = 浏览器把这个页面挂起了 { $seconds } 秒，任务已转给别人。为避免再次发生，请让标签页保持可见，或在浏览器设置中让本站始终保持活动。
home-reason-offline = 无法连接服务器。{ $seconds } 秒后重试。请保持此页面打开，以便提交您的计算结果。
home-reason-full = 服务器的志愿者已满。{ $seconds } 秒后重试。
home-reason-crowded = 来自您所在网络的志愿者过多。{ $seconds } 秒后重试。
home-reason-extension = 浏览器中的某个扩展（常见的是广告拦截器）拦截了本站的文件。请允许本站的脚本和 WebAssembly，然后重新加载页面。
home-reason-unsupported = 您的浏览器缺少所需功能：{ $feature }。当前版本的 Chrome、Edge、Firefox 和 Safari 均具备。
home-reason-key-unreadable = 浏览器目前无法读取保存您志愿者密钥的存储。密钥没有改动，也没有生成新的密钥。请重启浏览器后重新按“开始计算”，或载入密钥文件。
home-reason-insecure = 只有通过 https:// 地址打开时，此页面才能计算。请向给您链接的人索取这样的地址。如果这是您自己的服务器，请用这行命令启动它：
home-reason-banned = 您已被本服务器禁止参与。请联系其管理员{ $who }。
home-reason-outdated = 有新版本。请重新加载此页面。
home-reason-taken-over = 这把密钥正在别处使用。要在两台设备上计算，请让它们各用自己的密钥，并在“我的页面”上关联。
home-reason-invalid-votes = 连接已断开：服务器从本浏览器收到三个无效结果。
home-reason-refused = 服务器不接受此密钥。
home-reason-false-ledger = 此服务器与其声称的身份不符。计算已停止。
home-reason-paused = 已暂停。按“继续”恢复计算。
home-reason-battery = 已暂停：此设备正在使用电池。
home-reason-pressure = 已暂停：您的电脑正忙。
home-reason-hours = 已暂停：不在您选择的时段内。
home-reason-data-cap = 已暂停：已达到今天的流量上限。
home-reason-hidden = 已暂停：在手机和平板电脑上，只有显示此页面时才会计算。

## 限制

home-limits = 限制
home-limits-now = { $cores } 核中的 { $slots } 核，每个任务最多 { $mib } MiB，{ $battery ->
        [yes] 使用电池时也计算
       *[no] 使用电池时暂停
    }
home-mib = { $mib } MiB
home-cores = 核心数
home-cores-of = 浏览器报告有 { $cores } 个。
home-memory = 单个任务的内存上限
home-large-tasks = 接受大型任务：可能运行数小时，每个作业下载 1 GiB，并占用 2.5 GiB 磁盘空间
home-data-cap = 每日流量上限
home-no-limit = 不限
home-on-battery = 使用电池时也计算
home-yields = 电脑繁忙时暂停
home-at-hours = 仅在特定时段计算
home-hours-from = 从
home-hours-to = 到
home-limits-restart = 更改核心数、内存或作业种类会重新开始计算，正在运行的任务将转给别人。
home-consent-what = 只使用您允许的核心、内存和流量。
home-consent-whom = 在封闭的沙箱中运行本站的作业，沙箱无法访问您的文件和互联网。
home-consent-stop = 按“停止”或关闭页面，一秒内即结束。它绝不会自行启动。

## 自启动以来的结果

home-session = 本次开始以来（所有作业）
home-session-over = 从开始到停止（所有作业）
home-verified = 已验证：其他人得出相同的结果
home-pending = 等待其他人确认
home-pending-over = 停止时仍在等待确认
home-rejected = 被否决：多数人的结果不同
home-minutes = 您每分钟通过验证的结果
home-half-hour-ago = 30 分钟前
home-guest-time =
    { $unit ->
        [hours] 计算时间：{ $count } 小时（各核心之和）。
        [minutes] 计算时间：{ $count } 分钟（各核心之和）。
       *[seconds] 计算时间：{ $count } 秒（各核心之和）。
    }
home-traffic = 已接收 { $down }，已发送 { $up }。
home-traffic-was = 共接收 { $down }，发送 { $up }。
home-unable-memory = 跳过了一个任务：内存不足。
home-unable-wall = 停止了一个任务：它超过了作业允许的时间。
home-unable-frozen = 浏览器挂起了此页，任务已交给他人。
home-unable-stopped = 由于您暂停或停止，任务已交给他人。
home-unable-fetch = 跳过了一个任务：无法下载其程序或数据。
home-unable-engine = 跳过了一个任务：您的浏览器不能运行其程序。
home-unable-capability = 有任务已交给他人：它需要的内存、流量或时间超过您的允许。
home-unable-output = 服务器索取一个结果，但没有收到。

## 您帮助了谁

home-helped = 您帮助了谁
home-helped-job = 作业
home-helped-results = 此设备的结果

## 记录与名称

home-record = 此设备的记录
home-record-votes = { $accepted } 个结果被接受，{ $outvoted } 个被否决。
home-record-rests = 您有一个结果无效或被证实有误。{ $until } 起才有新任务。再错一次，等待时间加倍。
home-record-quota =
    { $why ->
        [wrong] 由于出现过错误的结果，您
        [unable] 由于有任务无法在此运行，您
       *[new] 新志愿者
    }一次只得到少量任务，目前为 { $quota } 个。结果被接受得越多，数量越大。
home-record-banned = 您已被禁止参与。原因：{ $reason }
home-record-banned-until = 在 { $until } 之前您被禁止参与。原因：{ $reason }
home-name = 您的名称
home-name-none = 公开作业只计入您的人数，不显示名称。
home-name-is = 公开作业将您列为 { $name }。
home-name-change = 更改名称
home-name-save = 显示此名称
home-name-sending = 正在保存…
home-name-saved = 已保存。
home-name-refused = 服务器没有接受。
home-name-not-sent = 服务器没有响应，请稍后重试。
home-name-what = 在您帮助过的作业页面上，任何人都能看到它。留空即可取消。

## 密钥

home-key = 您的志愿者密钥
home-key-what = 您的名字、团队和贡献都属于此密钥。它在您首次按下“开始计算”时生成。您发布的作业使用另一把密钥。
home-key-name = 公钥
home-key-pool = 要加入私人群组 { $pool }，请先按一次“开始计算”，再把下面这行发给管理员{ $who }，由其运行：
home-key-unusable = 浏览器无法使用您的志愿者密钥。

## 不用浏览器

home-server = 贡献一台服务器
home-server-how = 在没有屏幕的机器上运行此命令。按 Ctrl-C 停止。
home-only-public = 只帮助公开列表中的作业
home-consent-screen = 页面显示并计算时，屏幕保持常亮。
home-battery-this-time = 这次用电池计算
home-reason-missing = 再有 { $count } 人加入，这个作业就会继续。
home-pass-on = 把这个链接转给别人
home-name-invalid = 不能使用这个名字。最多 24 个字母、汉字、数字、空格和 - _ . ' ·，首尾必须是字母、汉字或数字，末尾可以再加一个点。
home-name-waits = 按“开始”后即会保存。
home-to-me = 我的页面：回执、团队和设备

## 项目

home-projects = 项目
home-projects-working = 需要帮助的项目
home-projects-all = 所有项目
home-project-only = 您只帮助此项目：
home-project-first = 您优先帮助此项目：
home-project-leave = 改为帮助所有作业
home-project-switch = 改为帮助此项目
