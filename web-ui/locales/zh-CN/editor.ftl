# The editor for functions.

editor-keys = 按 Tab 缩进。要离开编辑器，请先按 Esc，再按 Tab。
editor-loading = 正在加载编辑器…您现在就可以输入。
editor-not-loaded = 无法加载编辑器。您仍可编写并提交函数，只是没有语法高亮和自动缩进。
editor-outdated = 服务器有新版本。请重新加载页面，以使用语法高亮和自动缩进。
editor-earlier-code = 之前写的代码
editor-language-guessed = 粘贴的代码看起来是 { $language }，因此编辑器已切换到该语言。
editor-language-differs = 这段代码看起来是 { $language }。
editor-language-use = 按 { $language } 运行
editor-language-lacks = 此服务器还没有 { $language }。
editor-example-primes = 统计素数个数
editor-example-queue = 排队等待时间（图表）
editor-example-epidemic = 用 scipy 模拟传染病（图表）

## Python and its packages

editor-no-python = 此服务器尚未提供 Python
editor-add-python = 管理员{ $who }可以在服务器上运行这行命令来添加 Python。
editor-check-again = 重新检查
editor-packages-by-import = 要使用 numpy、scipy 等软件包，直接导入即可。
editor-packages = 您的函数在 Python { $version } 中运行，可使用 { $packages }。
editor-missing = 缺少软件包：{ $packages }
editor-add-packages = 管理员{ $who }可以用在此服务器上发布 Python 的密钥运行这行命令，添加您的函数所需的全部软件包。
editor-add-wheel = 如果软件包是纯 Python 的，您也可以自己在“更多文件”中添加它的 wheel（.whl）。

## These replace the ends of the programs' own messages.

editor-hint-package = 请在“更多文件”中添加该软件包的 wheel，或请管理员{ $who }添加该软件包
editor-hint-files = 任务可以读取您在“更多文件”中添加的文件；选择以文件形式获取结果后，还可以写入 out/
editor-hint-sweep = 选择“参数扫描”并输入 n=START..END
editor-hint-reduce = 请删除 reduce，或把它移到以此表格为数据的另一个作业中
editor-hint-bundle = 只有命令行才能打包软件包
editor-hint-type = 请在“列的类型”中选择它的类型
