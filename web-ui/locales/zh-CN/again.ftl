# 重新运行作业的任务，以及他人为此所需的内容。

again-heading = 重新运行
again-parent = 此作业重新运行另一个作业的任务，其结果计入该作业：
again-jobs = 下列作业重新运行此作业的任务，其结果计入此处。
again-done = { $count } 个任务中已完成 { $accepted } 个
again-running = 失败的任务正在重新运行。
again-failed = { $count } 个任务没有结果。可以只重新运行这些任务。
again-memory = 内存，例如 256MiB
again-output = 输出，例如 16MiB
again-wall = 秒数
again-fuel = 运算次数（指令数），例如 2e9
again-lack-memory = { $count } 个任务需要超过 { $limit }，因此已提高此限制。
again-lack-output = { $count } 个任务写出的内容超过 { $limit }，因此已提高此限制。
again-lack-wall = 有 { $count } 个任务，太多志愿者无法完成。通常是因为耗时超过 { $limit } 秒，因此已提高此限制。
again-lack-fuel = { $count } 个任务达到了 { $limit }的限制，因此已提高。
again-excludes = 提供的内存或时间低于此限制的志愿者不会获得这些任务。
again-highest = 任务需要更多，但服务器不允许更高。请使用“操作”中的“修改后重新发布”，并把任务分得更小。
again-lack-other = { $count } 个任务以其他方式失败，更改限制没有帮助。
again-useless = 更改限制没有帮助：同一程序会以同样的方式失败。要更改参数或数据，请使用“操作”中的“修改后重新发布”。
again-anyway = 仍然重新运行
again-post = 重新运行失败的任务
again-posting = 正在发布…

## 志愿者回执对应的任务

receipt-heading = 您的浏览器计算了任务 { $task }
receipt-accepted = 您的结果已计入
receipt-outvoted = 您的结果未被采纳
receipt-late = 已不再需要您的结果
receipt-verify = 在账本上验证这些投票

## 自己运行任务

reuse-heading = 自己核对
reuse-heading-copy = 自己核对，或创建副本
reuse-run-what = 您的浏览器会下载程序和一个任务的输入，进行计算，并将输出与志愿者投票通过的输出比较。
reuse-task = 任务编号，从 0 到 { $last }
reuse-run = 自己运行此任务
reuse-stop = 停止此任务
reuse-running = 正在此浏览器中计算…
reuse-same = 任务 { $task } 在此浏览器中得到相同的结果。
reuse-differs = 任务 { $task } 在此浏览器中得到不同的结果。在此问题解决之前，作业不算已验证：请看本页顶部。
reuse-no-vote = 任务 { $task } 没有可供比较的已采纳结果。
reuse-here = 此浏览器
reuse-voted = 志愿者
reuse-printed = 输出的开头：

## 副本

reuse-copy = 创建副本
reuse-copy-what = 您也可以复制此作业。副本是属于您的新作业，程序、数据和设置都相同。它会替换您在表单中已开始的作业。表单会在此浏览器中运行该程序，以估算任务的大小。此时还不会发布任何内容。
reuse-copying = 正在获取作业的文件…

## 分享输入

inputs-heading = 分享输入
inputs-heading-what = 让他人可以核对和复制此作业
inputs-visible = 分享输入后，读者可以下载：
inputs-data = 每个任务的输入，包括文件名和参数（{ $size }）
inputs-common = 您的函数或公共文件
inputs-more-files = 另外 { $count } 个文件
inputs-result = 作业的标题、程序的参数、每个任务的输出以及结果
inputs-source = 此作业读取的共享数据仍然只对其自己的读者开放。
inputs-kept = 您之后可以停止分享，但读者仍会保留已下载的内容。
inputs-readers = 还有谁可以读取这些内容？
inputs-nobody = 没有其他人
inputs-link = 持有单独链接的人
inputs-everybody = 所有人
inputs-needs-public = 要向所有人分享输入，请先公开结果。
inputs-address = 输入的链接
