# A volunteer's own page, certificates and teams.

me-heading = 我的页面
me-since = 您从 { $time } 起一直在帮忙。谢谢您。
me-new = 您还没有在这里计算过。计算之后，您的结果和帮助过的作业会显示在这个页面上。
me-no-record = 正在加载您的记录…
me-compute = 去计算
me-results =
    { $count ->
       *[other] 已验证的结果
    }
me-credit = 经确认的工作量，按普通处理器核心折算
me-more = 显示更多
me-name = 名字
me-kept = 您的名字、团队和贡献属于这个浏览器里的一把密钥。清除本站数据之前，请先在下方保存密钥。
me-key-persistent = 密钥已加密保存在本浏览器中。
me-key-evictable = 密钥已加密保存在本浏览器中。空间不足或长时间不用时，浏览器可能会删除它。
me-key-in-memory = 本浏览器无法存储密钥，关闭或重新加载此页面后密钥即丢失。
me-key-save-why = 保存一份作为备份，或在另一个浏览器中载入。请勿把文件交给他人。
me-key-save = 保存密钥文件
me-key-saved-before = 您以前保存过这把密钥，浏览器没有保留可导出的副本。载入那个文件一次，就可以再次保存。
me-key-load = 载入密钥文件
me-key-invalid = 这不是有效的密钥文件。没有做任何更改。
me-key-other-role = 这不是志愿者的密钥，因此没有做任何更改。发布作业的密钥请在“作业”页面载入。
me-key-question = 要把您的密钥 { $current } 换成 { $new } 吗？
me-key-question-kept = 您的名字、团队和贡献仍属于当前密钥。本浏览器会保留它，您可以随时换回。
me-key-question-lost = 您的名字、团队和贡献仍属于当前密钥。本浏览器无法保留它，请先保存。
me-key-replace = 更换密钥
me-key-keep = 保留当前密钥
me-key-in-use = 本浏览器现在使用密钥 { $key }
me-job-results = 您计算了 { $count } 个结果。
me-job-results-linked = 您的所有设备共计算了 { $count } 个结果。
me-jobs-counted = 对于未公开的作业，这里只统计本浏览器看到已确认的结果。
me-job-result = 查看结果
me-job-private = 此作业未公开，或已被删除。
me-team = 团队
me-team-what = 团队把一个班级或社团的结果加在一起。打开团队的链接即可加入。
me-team-name = 新团队的名字
me-team-found = 创建团队
me-team-heading = 团队 { $name }
me-team-lead = 成员加入之后通过验证的结果都计入团队。只有拿到链接的人才能看到这个页面。
me-team-unknown = 这个团队没有成员。请检查链接是否完整。
me-team-link = 加入链接
me-team-join = 加入这个团队
me-team-leave = 退出这个团队
me-team-member = 您在这个团队里。
me-team-other = 您现在在团队 { $name } 里。加入这个团队就会退出它。
me-team-ranked = 在排行榜中显示我的名字和结果
me-team-public = 在我帮助的项目页面上公开显示这个团队和我的名字
me-team-members =
    { $count ->
       *[other] 成员
    }
me-team-results =
    { $count ->
       *[other] 团队已验证的结果
    }
me-ranking = 排行榜
me-ranking-results = 加入后的结果
me-ranking-credit = 贡献
me-ranking-what = 排行榜只包含有名字并且选择参加的成员。
me-certificate = 证书
me-certificate-lead = 您的浏览器会在账本中找到这位志愿者签署的结果，并进行统计。
me-certificate-cost = 完整核查需要下载账本的 { $count } 条记录。可以随时停止。
me-certificate-count = 在账本中统计
me-certificate-count-whole = 核查整个账本
me-certificate-counting = 已查找 { $done } / { $size } 条记录
me-certificate-listed = 这位志愿者的记录由服务器列出，每一条都已证明在账本中。只有核查整个账本，才能确认服务器没有遗漏撤销或封禁记录。
me-certificate-print = 打印
me-certificate-wrong-address = 地址中“entries=”后面的数字不对。请与证书核对。
me-certificate-too-short = 这个账本的记录比地址里说的少。那份证书不是根据它制作的。
me-certificate-nothing = 账本里没有这位志愿者的结果。
me-certificate-heading = 志愿计算证书
me-certificate-nameless = 一位未署名的志愿者
me-certificate-period = 从 { $from } 到 { $to } 为他人进行了计算。
me-certificate-results =
    { $count ->
       *[other] 账本上已验证的结果
    }
me-certificate-jobs =
    { $count ->
       *[other] 帮助过的作业
    }
me-certificate-top-jobs = 帮助最多的作业
me-certificate-job = { $title }：{ $count } 个结果
me-certificate-code = 本证书核验地址的二维码
me-certificate-key = 志愿者的密钥
me-certificate-check = 核验地址
me-certificate-limits = 根据账本的前 { $count } 条记录统计。账本证明的是这把密钥的数字。名字由志愿者自己选择，未经核实。作业的标题来自服务器。来得太晚而没有用上的结果也算贡献，但不在账本上。
me-certificate-banned = 账本中还有这位志愿者被封禁的记录。
me-certificate-discarded = 这位志愿者曾因作弊被封禁，此前的 { $count } 个结果不再计入。
me-certificate-revoked = 另有 { $count } 个结果当时算数，但后来被发现是错的。

me-receipts = 最新回执
me-receipts-what = 回执说明您的结果是否被采纳。已验证的结果记录在账本中。
me-when = 时间
me-what = 您计算的内容
me-verdict = 结果
me-receipt-task = { $job }：任务 { $task }
me-accepted = 已验证
me-accepted-waits = 尚未记入账本
me-entry = 条目 { $index }
me-outvoted = 被否决
me-late = 送达过晚
me-record-proven = 您是可靠的志愿者：只要可靠志愿者的作业也会分给您。
me-record-missing = 再有 { $missing } 个结果被接受，您就成为可靠的志愿者。同一人的作业每天最多计入 3 个。
me-record-another = 其中一个必须是为您还没帮过的人计算的。
me-record-known = 最早要到 { $from }，即您的首个结果被接受十分钟之后。
me-linked = 您在 { $count } 台已关联的设备上帮忙。谢谢您。
me-devices = 设备
me-devices-what = 关联的设备共用您的名字、团队和总数，并且可以同时计算。
me-device =
    { $id ->
        [own] 此设备
       *[other] 设备 { $id }
    }：{ $count } 个结果
me-device-add = 添加设备
me-device-unlink = 取消关联此设备
me-device-lost = 设备丢失了？
me-device-lost-what = 移除其他所有设备，其结果不再计入您的总数。您会得到一个新链接，请在仍在使用的设备上打开。
me-device-renew = 移除其他设备
me-device-link = 在您的另一台设备上打开此链接。请勿告诉他人。
me-device-link-elsewhere = 要添加设备，请从您的其他设备上获取链接。
me-device-code = 此链接的二维码
me-device-accept = 关联此设备
me-device-offer = 此链接由 { $name } 创建。请确认是您本人再继续：此设备将共用其名字、团队和总数。
me-device-unknown = 此链接不完整或已停用。请在另一台设备的“我的页面”上获取新链接。
me-news = 自您上次访问以来
me-news-results = 您的已验证结果增加了 { $count } 个。
me-news-ended = “{ $title }”已结束，其中 { $count } 个结果来自您。
me-news-more = 您帮助过的另外 { $count } 个作业也已结束。
me-news-waiting = 您独自计算的结果中，还有 { $count } 个在等待其他人确认。
me-news-gone = 项目“{ $name }”已被删除或下架，不会再有任务。
me-news-choose = 选择其他项目
me-news-update = “{ $title }”发布了新动态。
