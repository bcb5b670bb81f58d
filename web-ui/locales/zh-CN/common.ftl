# 多个页面都会显示的状态、原因、时间和数量。

common-copy = 复制
common-copied = 已复制

## 作业的状态

common-job-uploading = 上传中
common-job-running = 计算中
common-job-done = 已完成
common-job-ended = 已结束
common-job-some-failed = 已完成，{ $failed } 个任务失败
common-job-failed = 失败
common-job-cancelled = 已取消
common-job-expired = 已过期
common-job-stopped = 已停止
common-unknown = 未知

## 对结果的结论

common-verdict-computed = 在本机算出
common-verdict-sampled = 志愿者一致认可，并已在本机抽查
common-verdict-agreed = 志愿者一致认可
common-verdict-in-doubt = 存疑
common-verdict-wrong = 已知有误
common-verdict-replaced = 已替换 { $count } 个错误结果。

## 作业的任务

common-tasks-done = { $count } 个已完成
common-tasks-doing = { $count } 个进行中
common-tasks-failed = { $count } 个失败
common-tasks-waiting = { $count } 个等待中
common-square-tasks = 每个方格代表 { $tasks } 个任务。

## 程序如何结束

common-outcome-ok = 正常
common-outcome-exit = 程序出错，退出码 { $code }
common-outcome-trap = 崩溃
common-outcome-fuel = 达到上限：{ $limit }
common-outcome-output = 输出过多
common-outcome-memory = 所需内存过多
common-outcome-undecided = 未完成

## 时间

common-left-range = { $from } 至 { $to } 秒
common-left-minutes = { $from } 至 { $to } 分钟
common-left-hours = { $from } 至 { $to } 小时
common-left-unknown = 数据尚不足

common-timeline = { $title }：共 { $count }，最多 { $highest }
common-now = 现在

## 燃料

common-fuel-small = { $count } 次运算
common-fuel-medium = { $count } 万次运算
common-fuel-large = { $count } 亿次运算
common-job-waiting = 等待中
common-job-paused = 已暂停
common-tasks-not-run = { $count } 个未计算
common-one-machine = 这台服务器在自己的机器上运行 { $count } 位志愿者。它们的票都来自同一台机器，因此无法相互检验。
