# When access ends: deleted jobs, withdrawn results and data, and stolen keys.

access-delete-in-browser = 本浏览器也会删除这些内容，以及您从此作业复制的所有草稿。
access-draft-purged = 有一个作业已被删除，因此这份草稿中来自该作业的内容都已移除。
access-job-withdrawn = 您已无权查看此作业的结果：它已被撤回或删除，或者您的链接已过期。结果已从本页移除，无法下载。
access-data-withheld = 您现在无法读取这份数据：它可能已被删除，或者您的访问权限已经结束。

## A new key

access-new-key = 生成新密钥
access-new-key-question = 从现在起使用新密钥？
access-new-key-what = 您的作业、数据、研究和求和结果仍属于当前密钥。新密钥可能需要管理员{ $who }批准。如果当前密钥被盗，请同时让管理员按被盗撤销它。
access-new-key-kept = 本浏览器会把当前密钥保留在“此浏览器以前的密钥”中。其他内容也都会保留，例如您的草稿和志愿者积分。
access-new-key-no = 保留当前密钥
access-stolen = 您的密钥已因被盗而撤销
access-stolen-what = 此服务器会拒绝用它签署的一切，因此您需要一把新密钥。如果还需要以前的作业结果，请向管理员{ $who }索取。它的隐私求和结果只有在取消撤销后才能读取。
