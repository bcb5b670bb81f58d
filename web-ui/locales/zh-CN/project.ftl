## 项目

project-lead = 您的浏览器可以为这些事业出力。
project-new = 新建项目
project-title = 标题
project-purpose = 大家为什么应该帮忙？
project-name = 链接中的名称
project-name-what = 小写字母、数字和连字符。以后不能更改。
project-create = 创建项目
project-save = 保存
project-saving = 正在保存…
project-saved = 已保存。
project-ask = 在新标签页中申请批准
project-unknown = 没有这个项目
project-unknown-why = 链接可能有误，或者项目已被删除或下架。
project-more = 展开
project-less = 收起
project-no-work = 目前没有任务
project-failed = { $count } 个失败
project-own-count = 此设备为本项目计算并通过验证的部分：{ $count }
project-picture = 此项目最近计算出的图片
project-unconfirmed = { $count } 个等待其他网络的志愿者确认
project-help-others = 此项目没有任务时帮助其他作业
project-link = 邀请他人
project-code = 本页的二维码
project-updates = 动态
project-results = 已公开的结果
project-teams = 团队
project-team-results = { $count } 个结果
project-every-job = 显示此项目的所有作业
project-jobs = 所有作业
project-older = 查看更早的
project-newest = 回到最新的
project-yours = 管理您的项目
project-key-why = 没有它，就只有这个浏览器能修改此项目。
project-add-job = 添加作业
project-update = 告诉志愿者最新进展
project-update-post = 发布动态
project-update-remove = 删除这条动态…
project-update-remove-question = 删除这条动态？
project-update-remove-effect = 其文字将被永久删除。
project-update-remove-yes = 删除动态
project-update-remove-no = 保留动态
project-edit = 编辑
project-deadline = 最近的作业截止时间：{ $time }。只要项目还有未结束的作业，服务器就会保留您的结果。
project-kept-until = 如果不再添加作业，服务器将于 { $time } 删除结果。公开的结果会保留。
project-hand-over = 移交
project-hand-over-what = 新的所有者将获得此页面、其志愿者及他们的贡献记录。此前的作业、程序和数据仍归原所有者。
project-new-owner = 新所有者的公钥
project-offer = 发出移交邀请
project-offered-to = 已邀请密钥 { $key } 接手。在对方接受之前，项目仍归您所有。
project-offer-withdraw = 撤回邀请
project-offered = 有人邀请您接手此项目
project-accept = 接手项目
project-delete = 删除
project-delete-what = 页面及其动态将被永久删除。作业会继续运行，并保持公开，但其结果会像其他作业一样过期。
project-delete-now = 删除项目
project-risk = 结果出错的风险
project-risk-nobody = 目前没有人参与此项目，因此无法估计。
project-risk-is =
    { $networks ->
        [1] 目前有 { $count } 名志愿者。只有一个网络参与，一个人就可能左右所有投票。请邀请其他地方的人加入。
       *[other] 目前有 { $count } 名志愿者，来自 { $networks } 个网络。如果其中 { $liars }% 串通作弊（按最大的网络计，至少 5%），仅靠投票时，“标准”级别有 { $standard }% 的任务会接受错误结果，“严格”级别有 { $strict }%。
    }
project-field = 项目
project-none = 没有项目
project-of-job = 属于项目 { $name }
project-take-down = 下架
project-take-down-effect = 页面将不再显示，所有者无法恢复。其作业会继续运行并保持公开，但不再属于该项目。
project-restore = 恢复

## The card on other sites

project-embed = 在您自己的网站上展示此项目
project-embed-how = 把这一行粘贴到您的网页里。访客会看到下面这张卡片，不用离开您的网站就能为此项目计算。
project-embed-nowhere = 还没有网站获准展示这张卡片。
project-embed-where = 以下网站获准展示这张卡片：{ $origins }
project-embed-ask = 如需添加您的网站，请让运营者{ $who }用它的地址运行此命令：
project-embed-guide = 卡片指南（英文）
project-embed-preview = 卡片预览
project-card-count = 本次开始以来您的部分：{ $verified } 个已验证，{ $pending } 个待确认
project-card-temporary = 您的浏览器禁止在这里存储数据，因此积分记在一个临时密钥名下。
project-sites = 获准的网站
project-sites-none = 无
project-site-allow = 允许一个网站
project-site-allow-effect = 该网站的页面可以展示此项目的卡片，并读取项目的公开内容。请只允许您相信不会诱骗访客点击“开始计算”的网站。
project-site-origin = 网站地址（不含路径）
project-site-remove = 移除
project-site-remove-effect = 该网站的页面将无法再展示卡片或读取项目。已经打开的卡片在关闭前仍可使用。
