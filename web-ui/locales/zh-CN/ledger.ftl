# 账本：查找、区块、条目、检查和已声明的丢失。

ledger-heading = 账本
ledger-lead = 作业、结果和程序都在这份公开记录里，任何人都无法悄悄更改。此处所说的“已检查”都由您的浏览器检查，而不是由服务器检查。
ledger-loading = 正在读取并检查账本…
ledger-unreachable = 目前无法读取账本。本页会继续重试。
ledger-unavailable-for-job = 目前无法读取账本，因此暂时无法核对结果。这并不表示结果有误。
ledger-not-found = 账本中没有该项，或者还没有。
ledger-number = { $number }
ledger-entry = 条目 { $index }
ledger-block = 区块 { $height }

## 最新签名状态

ledger-head = 最新签名状态
ledger-head-checked = 您的浏览器已检查签名。
ledger-first-visit = 首次访问：本浏览器会记住此状态，如果过去的内容被更改，就会警告您。
ledger-extends = 它仍包含您在 { $at } 看到的 { $count } 个条目。
ledger-size = 条目数
ledger-age = 签署时间
ledger-age-seconds = { $count } 秒前
ledger-age-minutes = { $count } 分钟前
ledger-age-hours = { $count } 小时前
ledger-age-days = { $count } 天前
ledger-quorum = 已签署的存储节点；{ $members } 个中须有 { $threshold } 个签署
ledger-signers = 签署者
ledger-embedded = 它们都在写入账本的服务器内部运行，没有其他人签名。
ledger-stale = 此状态已过时，看不到之后的条目。
ledger-compare = 与他人比对
ledger-compare-what = 条目数相同时，每个人看到的根哈希必须相同。
ledger-name = 账本名称
ledger-root = 根哈希

## 整份账本

ledger-whole-heading = 整份账本
ledger-whole-what = 您的浏览器可以检查从第一个开始的每个条目。这会占用所有核心一段时间。下次访问时从那里继续。
ledger-whole-begin = 验证整份账本
ledger-whole-go-on = 继续验证
ledger-whole-stop = 停止验证
ledger-whole-running = 已验证 { $done } / { $size } 个条目
ledger-whole-verified = 本浏览器已于 { $at } 验证了区块 0 至 { $height }，共 { $count } 个条目。
ledger-whole-broken = 发现错误。只有它之前的条目通过了验证：
ledger-whole-failed = 目前无法读取账本。已验证的部分已保存，请稍后再试。

## 问题

ledger-other = 这是另一份账本
ledger-other-what = 此前本站使用另一份账本。这本身并不表示被篡改，但您以前看到的内容都不在这份账本里。在您决定之前，不显示它的任何内容。
ledger-other-kept = 此前
ledger-other-found = 现在
ledger-other-follow = 改用新账本
ledger-broken = 未被接受
ledger-broken-what = 服务器发来的内容违反了账本的规则，一概不采用。请重新加载页面。如果仍然如此，请告知管理员{ $who }，或从另一个存储节点读取账本。

## 区块

ledger-blocks = 区块
ledger-height = 区块
ledger-time = 时间
ledger-entries = 条目
ledger-about = 关于
ledger-about-more = 另外 { $count } 项
ledger-about-empty = 没有条目
ledger-about-unread = 打开区块查看其条目
ledger-here = 状态
ledger-in-log = 已在此检查
ledger-waits = 等待签名
ledger-pages = 区块分页
ledger-newest = 最新区块
ledger-older = 更早的区块
ledger-all-blocks = 全部区块
ledger-block-before = 上一区块
ledger-block-after = 下一区块
ledger-neighbours = 相邻
ledger-block-checked = 您的浏览器已检查此区块：服务器签署了它，它在账本中，而且这些就是它的全部条目。
ledger-block-waits = 签署此区块的存储节点还不够多。达到数量后会显示其条目。
ledger-header = 区块头
ledger-header-hash = 哈希
ledger-index = 条目

## 查找

ledger-search-label = 标题、名称、编号或 ID 的开头几位
ledger-search-look = 查找
ledger-search-what = 请输入一个编号，或 ID、密钥、哈希的开头至少 4 位。
ledger-search-ambiguous = 有多项以此开头，请多输入几位。
ledger-searching = 正在查找…
ledger-found-job = 是一个作业，以下条目提到它：
ledger-found-node = 是一名志愿者，以下条目提到它：
ledger-found-module = 是一个程序，以下条目提到它：
ledger-found-block = 是一个区块：
ledger-found-nothing = 没有找到。
ledger-found-older = { $count } 个更早的条目
ledger-found-more = 这里是最新的 { $count } 条，还有更多。
ledger-job-page = 查看作业

## 一个条目

ledger-entry-before = 上一条目
ledger-entry-after = 下一条目
ledger-check = 此条目的检查
ledger-entry-waits = 签署此条目的存储节点还不够多。检查会自动开始。
ledger-check-again = 再次检查
ledger-checking = 正在检查…
ledger-check-good = 全部检查通过：此条目在账本中。
ledger-check-bad = 未被接受：有一项检查失败。
ledger-step-waiting = 等待中
ledger-step-running = 正在检查
ledger-step-good = 通过
ledger-step-bad = 失败
ledger-step-skipped = 未检查
ledger-rule = 违反的规则：
ledger-step-form = 它是本账本的有效条目
ledger-step-path = 它属于已签署的日志
ledger-step-log = 账本的密钥签署了日志
ledger-step-quorum = 足够多的存储节点签署了它
ledger-step-growth = 自您上次访问以来没有改写
ledger-found-form = 其签名有效。
ledger-found-path = { $count ->
    [0] 它就是 { $size } 个条目的整份日志。
   *[other] 从它经过 { $count } 个哈希到达全部 { $size } 个条目的根。
}
ledger-found-log = 这就是本浏览器记住的密钥。
ledger-found-quorum = 存储节点 { $names } 已签署；须有 { $threshold } 个。
ledger-found-growth = 从上次访问时的 { $before } 个条目到现在的 { $size } 个。
ledger-path-hashes = 各个哈希
ledger-bytes = 条目的字节
ledger-leaf-hash = 哈希：

## 局限

ledger-limits = 它能证明什么，不能证明什么
ledger-limits-proves = 它证明谁签署了哪个结果，以及此后记录没有被更改。
ledger-limits-right = 它不能证明结果正确，只能证明参与计算的多数人得出相同的结果。
ledger-limits-people = 它不能证明不同的密钥就是不同的人。服务器可以制造密钥并用来投票、略去选票，或偏袒某些志愿者。
ledger-limits-guess = 数据和结果不在账本中，但它们的哈希在：较短的内容可以被猜出。
ledger-limits-titles = 作业的标题也不在账本中，由服务器加到这些页面上。
ledger-limits-pinned = 首次访问时，您的浏览器只能相信服务器。请与您信任的人比对根哈希。

## 证明

ledger-bundle-heading = 检查证明
ledger-bundle-what = 证明文件表明作业的哪些结果算数。它在您的浏览器中检查，不会发送给任何人。
ledger-bundle-drop = 把证明文件拖到这里，或选择文件。如有策略文件，请一起选择：
ledger-bundle-checking = 正在检查 { $name }…
ledger-bundle-too-large = 这个文件对网页来说太大。请用命令行检查。
ledger-bundle-unreadable = 无法读取文件。请重新选择。
ledger-bundle-unpinned = 本浏览器还不知道谁的签名算数。请重新选择证明文件，并同时选择其策略文件；或在能连接服务器时打开一次此页。
ledger-bundle-only-policy = 这只是策略文件。请同时选择证明文件。
ledger-bundle-of = { $name }
ledger-bundle-good = 全部检查通过。
ledger-bundle-limits = 证明无法显示某个结果后来是否受到争议或被推翻，也无法显示其志愿者是否被查出作弊。这里没有重算任何任务。最新状态请见作业页面。
ledger-bundle-step-text = 文件是一份证明
ledger-bundle-step-certificate = 账本的密钥和足够多的存储节点签署了它
ledger-bundle-step-records = 每个条目都在账本中
ledger-bundle-step-rules = 每个作业、答案和决定都符合规则
ledger-bundle-cosigned = 由存储节点 { $names } 签署，本浏览器记得它们。
ledger-bundle-cosigned-by-file = 由存储节点 { $names } 签署，您的策略文件列有它们。该文件须来自您信任的人。
ledger-bundle-in-log = 在 { $size } 个条目的账本中。
ledger-bundle-tasks = { $count } 个任务中 { $decided } 个有定论，其中 { $failed } 个没有结果
ledger-bundle-extent = 范围
ledger-bundle-partial = 部分：缺少一些任务
ledger-bundle-whole = 完整：包含全部任务
ledger-bundle-ended = 作业结束
ledger-bundle-as-of = 截至
ledger-bundle-voids = 不再计入
ledger-bundle-void = 任务 { $task } 的结果：

## 已声明的丢失

ledger-loss-heading = 管理员{ $who }声明：这份账本是从备份恢复的
ledger-loss-reason = { $at } 给出的原因：“{ $reason }”
ledger-loss-what = 本浏览器所知的 { $lost } 个条目已经丢失，在它们之后记入的内容也一并丢失。账本从最初的 { $size } 个条目继续。之后的结果无法再用它证明。
ledger-loss-trust = 这份声明由账本的密钥签署。它只表明是谁这么说，并不证明内容属实。接受之前，请通过其他途径询问管理员{ $who }，并先保存证据。
ledger-loss-accept = 接受损失并继续
ledger-loss-failed = 没有成功，请稍后再试。
