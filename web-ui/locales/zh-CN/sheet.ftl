## Workbooks (.xlsx) as input

sheet-choose = 工作表
sheet-reading = 正在读取工作簿……
sheet-read = { $file } 的工作表“{ $sheet }”将作为 CSV 表格读取。数字不保留格式，日期写成 2025-03-01 的形式。工作簿的其余内容不会离开本设备。
sheet-kept = 工作表“{ $sheet }”已作为 CSV 表格读取。如需使用其他工作表或整个工作簿，请重新选择文件。
sheet-try-another = 读取的是工作表“{ $sheet }”。如果表格在工作簿的其他工作表中，请在“工作表”处选择它。
sheet-doubt = { $doubt }第一处在单元格 { $cell }。
sheet-doubt-error = #DIV/0! 等错误值将作为文本读取。
sheet-doubt-formula = 未保存结果的公式将读作空值。请用电子表格程序打开并保存该文件，以算出结果。
sheet-doubt-date = 不存在的日期将作为数字读取。
sheet-doubt-merged = 合并单元格的值只出现在其第一行。
sheet-doubt-rounded = 16 位及以上的数字可能被舍入。请将较长的编号存为文本。
sheet-doubt-zero = 从未计算过的公式将读作 0。请用电子表格程序重新计算并保存该文件。
sheet-doubt-total = 引用本列的公式可能是合计，但其所在行仍作为数据读取。
sheet-doubt-digits = 数字会保留 Excel 不显示的位数，如 1.2000000000000002。可用 ROUND 去除。
sheet-doubt-milliseconds = 时间会保留 Excel 不显示的毫秒，因此午夜可能读作前一天的 23:59:59.995。
sheet-refused = 无法将 { $file } 作为表格读取。
sheet-locked = 该文件设有密码，或是旧的 .xls 格式。请另存为不带密码的 .xlsx 文件。
sheet-damaged = 该文件已损坏，或不是工作簿。请重新另存为 .xlsx 或 CSV 文件。
sheet-too-large = 该文件过大。工作簿最大为 { $size } MiB，解压后不得超过原大小的 200 倍和 { $unpacked } MiB，转成 CSV 后最大为 { $csv } MiB。请将工作表另存为 CSV 文件。
sheet-missing = 该文件没有工作表“{ $sheet }”。
sheet-empty = 其工作表“{ $sheet }”是空的。
sheet-distant-cell = 单元格 { $cell } 离其他单元格太远，导致表格过大。请删除该单元格。

## The header and the format of a table

sheet-header-row = 表头行
sheet-header-row-what = 列名所在的行号，其上方各行将被略去。留空则自动查找。
sheet-unnamed-column = 有一列包含数据但没有列名：{ $files }。如果列名在其他行，请在“表头行”中填写行号
sheet-result-as-csv = 结果按 CSV 文件读取，第一行被当作表头：{ $files }
sheet-json-array = 这是一个 JSON 数组，而不是 JSON Lines：{ $files }。如需每行读取一项，请先转换，例如使用 jq -c '.[]'
sheet-text-among-numbers = 该单元格是文本，但因所在列含有数字而按数字读取
sheet-one-column = 表头中没有逗号、分号或制表符，因此表格被读作一列：{ $files }。如果列名在其他行，请在“表头行”中填写行号
sheet-values-as-text = 函数得到的 { $files } 中的数字和布尔值都是文本，此时“9”大于“25”，“false”算作真。如需得到原值，请把函数命名为 mapValue 或 map_value
sheet-doubt-quotes = 一个带引号的单元格跨越了多行，这些行看起来像数据行，但只算作一个单元格

## Hidden rows and columns

sheet-hidden = { $count ->
    [1] 工作表中有隐藏或被筛选掉的单元格（{ $parts }）。请选择如何处理。
   *[other] 有工作表含有隐藏或被筛选掉的单元格（{ $parts }）。您的选择适用于所有工作簿。
}
sheet-hidden-columns = 列：{ $columns }
sheet-hidden-rows = 行：{ $rows }
sheet-hidden-both = 列：{ $columns }；行：{ $rows }
sheet-hidden-exclude = 排除这些单元格
sheet-hidden-include = 与其他单元格一样包含在内
sheet-hidden-excluded = 已排除其中隐藏的单元格（{ $parts }）。
sheet-hidden-included = 已包含其中隐藏的单元格（{ $parts }）。

## Files that probably hold secrets

secrets-looking = 正在检查文件中是否有密码和密钥…
secrets-lacks = 请先决定如何处理上方可能含有机密的文件。
secrets-found = 以下 { $count } 个文件可能含有机密，其他人将能读到。目前尚未发送任何内容。如仍要发送某个文件，请勾选它。
secrets-private-key = 含有私钥
secrets-password = 含有密码或令牌
secrets-hidden-cells = 含有隐藏的工作表、行或列
secrets-leave-out = 排除这 { $count } 个文件
secrets-include = 包含这 { $count } 个文件
secrets-include-ticked = 只包含勾选的文件
