# Corrections on the page of a job.

correction-heading = 修正作业
correction-about = { $program } 没有给出输出的任务已用另一个程序重新运行，其输出会并入结果。
correction-outputs = 补充了 { $count } 个任务的输出
correction-pending = 尚未完成
correction-none = 没有补充任何输出
correction-of = 这是一个修正作业，其输出属于先前某个作业的结果。
correction-open-original = 打开原作业
