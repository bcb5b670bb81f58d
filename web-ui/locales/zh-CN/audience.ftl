# Who will be able to read which data: the list beside the button of a form.
audience = 谁能看到什么
audience-afterwards = 届时谁能看到什么

# Groups of people
audience-everybody = 所有人
audience-only-you = 只有您
audience-link = 持有链接的人
audience-inputs-link = 持有输入链接的人
audience-readers = 您和以下读者
audience-more-readers = 以及另外 { $count } 位
audience-new-reader = 获得您授权的人
audience-data-readers = 数据集的读者
audience-volunteers = 志愿者
audience-group = { $name } 组的志愿者
audience-operators = 服务器的运营者
audience-everything = 全部内容。存储节点也保存这些数据。

# Jobs
audience-shown-nothing = 此作业没有公开页面。
audience-shown-progress = 标题、用途和进度。
audience-shown-picture = 标题、用途、进度和图片。
audience-shown-result = 标题、用途、进度、结果，以及您的函数或共用文件。
audience-job-on-ledger = 作业的设置、命令行和哈希会永久保存在公开账本中，即使删除作业也是如此。
audience-in-project = 它列在项目 { $name } 中。
audience-public-inputs = 所有输入和附加文件也是公开的。
audience-quotes = 输出可能泄露 { $name } 中的数据，而这份数据并未公开。
audience-link-reads = 进度、结果、您的函数和附加文件。
audience-inputs-read = 所有输入、进度、结果、您的函数和附加文件。
audience-data-read = 该数据集（如果此作业读取或发布了数据集）。常驻作业还会向他们提供其函数。
audience-tasks = 各自任务的输入和输出、您的函数和附加文件。

# Shared data
audience-version = 版本 { $version }
audience-versions = 版本 { $first } 至 { $last }
audience-next-version = 您现在发布的数据。
audience-runs = 每次运行的输出，以及您的函数或共用文件。
audience-earlier = 还有之前的{ $versions }。
audience-kept-versions = { $versions } 以及之后所有版本的数据。
audience-source-on-ledger = 名称、标题、说明和大小会永久保存在公开账本中。
audience-chunks = 在使用这份数据的作业中，各自计算的那部分。

# Projects and private sums
audience-project = 这些文字，显示在项目页面上。
audience-study-public = 规则、提问和贡献者的密钥。
audience-study-owner = 提问者
audience-study-contributors = 提问者和贡献者
audience-study-total = 总和，但看不到单个回答。
audience-study-shares = 每个回答的一个份额。两台服务器合在一起就能读出回答。
audience-study-site = 本站也能读取总和。

# Questions before a form adds to a source or opens its earlier versions
destination-reading = 正在查询谁能读取此名称的数据…
destination-taken = 此名称属于其他人，请另选一个。
destination-own-name = 您已有名为 { $name } 的数据。
destination-use-name = 将这些文件发布为它的下一个版本，供下列读者读取
destination-opens = 所有版本的读者相同，因此这也会公开 { $name } 之前的{ $versions }。
destination-open = 让所有人也能读取之前的数据
destination-delete = 删除之前的数据，今后只保留最新版本
destination-new-name = 改用新名称
destination-lacks-name = 请确认此名称，或改用新名称。
destination-lacks-earlier = 请选择如何处理之前的数据，或改用新名称。
