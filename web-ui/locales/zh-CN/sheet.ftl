## Workbooks (.xlsx) as input

sheet-choose = 工作表
sheet-reading = 正在读取工作簿……
sheet-read = { $file } 的工作表“{ $sheet }”将作为 CSV 表格读取。数字不保留格式，日期写成 2025-03-01 的形式。工作簿的其余内容不会离开本设备。
sheet-kept = 工作表“{ $sheet }”已作为 CSV 表格读取。如需使用其他工作表或整个工作簿，请重新选择文件。
sheet-try-another = 读取的是工作表“{ $sheet }”。如果表格在工作簿的其他工作表中，请在“工作表”处选择它。
sheet-doubt = { $doubt }第一处在单元格 { $cell }。
sheet-doubt-date = 不存在的日期将作为数字读取。
sheet-doubt-merged = 合并单元格中的数字只计一次，位于其第一行。
sheet-doubt-rounded = 16 位及以上的数字可能被舍入。请将较长的编号存为文本。
sheet-doubt-digits = 数字会保留 Excel 不显示的位数，如 1.2000000000000002。可用 ROUND 去除。
sheet-doubt-milliseconds = 时间会保留 Excel 隐藏的毫秒，例如 14:30:00.250。
sheet-refused = 无法将 { $file } 作为表格读取。
sheet-locked = 该文件设有密码，或是旧的 .xls 格式。请另存为不带密码的 .xlsx 文件。
sheet-damaged = 该文件已损坏，或不是工作簿。请重新另存为 .xlsx 或 CSV 文件。
sheet-too-large = 该文件过大。工作簿最大为 { $size } MiB，解压后不得超过原大小的 200 倍和 { $unpacked } MiB，转成 CSV 后最大为 { $csv } MiB。请将工作表另存为 CSV 文件。
sheet-missing = 该文件没有工作表“{ $sheet }”。
sheet-empty = 其工作表“{ $sheet }”是空的。
sheet-distant-cell = 单元格 { $cell } 离其他单元格太远，导致表格过大。请删除该单元格。

## The header and the format of a table

sheet-header-row = 表头行
sheet-header-row-what = 列名所在的行号；没有列名时填 0。它上方的行会被略去。留空则自动查找。
sheet-unchecked-cut = 计算量太大，无法检查更小的任务是否得到相同的结果。请自行设置任务大小：各行或各数字互不依赖时，每个任务一个；需要放在一起时，设得更大。
sheet-json-array = 这是一个 JSON 数组，而不是 JSON Lines：{ $files }。如需每行读取一项，请先转换，例如使用 jq -c '.[]'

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

## Lines that need a choice

sheet-rows = 可疑的行
sheet-rows-stop = 停下并指出第一处
sheet-rows-skip = 略去这些行
sheet-rows-keep = 这些行是数据
sheet-row-note = { $row }可能是注释或说明。请在“可疑的行”中选择处理方式。
sheet-row-total = { $row }可能是合计。请在“可疑的行”中选择处理方式。
sheet-row-units = { $row }可能是单位。请在“可疑的行”中选择处理方式。如果它是列名，请在“表头行”中填写其行号。
sheet-row-quotes = { $row }中的引号把后面几行并入了一个单元格。请删除该引号。如果这几行确实是一个单元格，请在“可疑的行”中选择“这些行是数据”。
sheet-row-too-wide = { $row }的单元格比表头多。请修正文件，或在“可疑的行”中选择略去。
sheet-header-is-data = { $row }看起来是数据，而不是列名。如果表格没有表头，请在“表头行”中填 0，否则填写表头的行号。
sheet-header-is-title = { $row }可能不是表头。请在“表头行”中填写列名所在的行号。
sheet-not-utf8 = { $file } 的第 { $line } 行不是 UTF-8，部分字符会丢失。请选择文件的编码。
sheet-encoding-unchanged = 按原样传递字节
sheet-not-computed = 单元格 { $cell } 中的公式从未计算过。请用电子表格程序重新计算并保存该文件。
sheet-merged-number = 单元格 { $cell } 与其上方的数字合并。如果该数字属于每一行，请取消合并并逐格填写。如果只应计一次，请在“可疑的行”中选择保留这些行。
sheet-total = 单元格 { $cell } 中的公式可能是合计。请在“可疑的行”中选择处理方式。
sheet-no-data-left-out = 已略去注释和重复的表头：{ $files }
sheet-lists-read = 此结果的每一行已读作一个列表：{ $files }
sheet-lists-named = 由列表组成的结果，已读作没有表头的表格：{ $files }
sheet-array-unpacked = JSON 数组的每一项已读作一行：{ $files }
sheet-rows-left-out = 已略去 { $count } 个可疑的行：{ $files }
