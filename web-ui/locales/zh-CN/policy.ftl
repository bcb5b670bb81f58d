# 以程序形式给出的志愿者选择策略。

## 选择策略

policy-choose-published = 已发布的策略：他人编写的志愿者挑选规则。
policy-choose-own = 自己的规则，用 JavaScript 编写。
policy-published-list = 已发布的策略
policy-search = 搜索策略
policy-none-found = 没有找到策略。
policy-more = 还有 { $count } 个，可通过搜索查找。
policy-show-script = 查看脚本
policy-script = 您的规则
policy-script-what = 为志愿者返回一个权重。权重越高越容易被选中，0 表示排除。函数只能看到以下信息：
policy-script-public = 检查规则或发布作业时，您的脚本将永久公开。在此之前，它只保存在这个浏览器中。
policy-fact-proven = 是否记录良好：
policy-fact-record = 良好记录的长度，向下取整：
policy-fact-kind = 在哪里计算：
policy-fact-engine = 所用的 WebAssembly 引擎：
policy-fact-speed = 速度：
policy-fact-memory = 每个任务可用的内存（MiB），向下取整：
policy-save-script = 请把您的规则存为 policy.js。
policy-lacks = 请在“高级”中选择一个已发布的策略，或写下您的规则。

## 检查策略

policy-check = 公开并检查
policy-unchecked = 发布作业之前会先检查策略。
policy-checking = 正在检查策略…
policy-failed = 策略未通过检查，作业没有发布。
policy-admits = 在线的 { $connected } 位志愿者中，此策略接受 { $admitted } 位。
policy-too-few = 人数不足：作业需要 { $needed } 位。您仍可发布，作业会等待。

## 作业的策略

policy-is-program = 由策略程序决定
policy-of-job = 志愿者选择策略
policy-trust = 这条挑选志愿者的规则由提交者选定，可能被用来偏向同伙，因此只有信任提交者或这条规则，才能信任结果。
policy-script-and-hashes = 脚本和哈希值
policy-matches = 这些哈希值来自已签名的作业，本浏览器已据此核对该策略。
policy-is-module = 此策略是编译好的模块，没有脚本。
policy-not-loaded = 服务器响应后，将显示策略的名称和脚本。
policy-withdrawn = 此策略已被撤回：{ $reason }
