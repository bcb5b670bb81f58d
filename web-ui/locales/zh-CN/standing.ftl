# 常驻作业：数据每有新版本，就会再次运行。

standing-jobs = 常驻作业
standing-none = 您没有常驻作业。
standing-none-what = 请先用已发布的数据发布一个作业。之后可在该数据的页面上让它对每个新版本再次运行。
standing-ended-ones = 已结束
standing-reads = 每有新版本即运行：
standing-gives = 发布为
standing-runs-so-far = 已运行 { $runs } 次，最多 { $most } 次
standing-run = 最近一次运行：第 { $version } 版

## 状态

standing-recording = 正在记入账本
standing-waiting = 等待新数据
standing-running = 运行中
standing-blocked = 无法运行
standing-ended = 已结束
standing-end-runs = 已结束：运行次数已用完
standing-end-until = 已结束：期限已到
standing-end-cancelled = 已由所有者结束
standing-end-stopped = 由服务器终止

## 问题

standing-many-tasks = 最新版本需要 { $found } 个任务，但最多只允许 { $most } 个。请续订此常驻作业并调高上限。
standing-withdrawn = 它所用的程序版本已被撤回。请续订并使用最新版本。
standing-no-version = 数据已下架，或已没有它可以读取的版本。
standing-may-not-read = 它的所有者已无权读取这份数据。
standing-refused = 服务器目前不允许它的所有者发布作业。情况改变后会自动继续。
standing-failed = 最近一次运行有 { $count } 个任务失败，因此没有发布任何数据。
standing-run-unfinished = 最近一次运行已超时，或已被取消或停止。
standing-no-outputs = 最近一次运行的结果全部为空，因此没有发布任何数据。
standing-not-published = 无法发布它的结果。

## 开始、续订和结束

standing-begin = 让作业对每个新版本再次运行
standing-begin-what = 服务器会替您运行它，您离开时也一样。已有的结果会直接取用，只计算新的部分。
standing-no-job = 请先把这份数据用于一个作业。发布之后即可在这里选择它。
standing-job = 要重复的作业
standing-days = 天数
standing-days-what = 最多 { $most }，之后即结束。
standing-runs = 运行次数
standing-runs-what = 最多 { $most }，之后即结束。
standing-tasks = 每次运行的最多任务数
standing-tasks-what = 留空即为目前数据块数的两倍。
standing-publishes = 将结果发布为
standing-publishes-what = 新数据的名称，或您自己已有数据的名称。发布同一数据的较早常驻作业将不再运行。留空即不发布。
standing-publishes-itself = 它不能发布自己所读取的数据。请换一个名称。
standing-begin-now = 开始
standing-acting = 正在发送到服务器…
standing-begun = 已开始。您可以在这里找到它：
standing-renew = 续订…
standing-renew-what = 以新的限制开始同样的常驻作业，并结束原来的。
standing-upgrade = 使用程序的最新版本
standing-renew-now = 续订
standing-cancel = 结束…
standing-cancel-question = 结束此常驻作业？
standing-cancel-effect = 它不会再为新版本运行，也不会再发布任何内容。已发布的内容会保留。
standing-cancel-yes = 结束
standing-cancel-no = 保留
