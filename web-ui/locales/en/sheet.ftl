## Workbooks (.xlsx) as input

sheet-choose = Sheet
sheet-reading = Reading the workbook…
sheet-read = The sheet “{ $sheet }” of { $file } is read as a CSV table. Numbers lose their formatting, and dates look like 2025-03-01. The rest of the workbook stays on this device.
sheet-kept = The sheet “{ $sheet }” was read as a CSV table. To use another sheet or the whole workbook, choose the file again.
sheet-try-another = The sheet “{ $sheet }” was read. If your table is on another sheet of the workbook, choose that one under “Sheet”.
sheet-doubt = { $doubt } The first one is in cell { $cell }.
sheet-doubt-error = Errors such as #DIV/0! are read as text.
sheet-doubt-formula = Formulas without a saved result are read as empty. To compute them, open and save the file in a spreadsheet program.
sheet-doubt-date = Dates that don’t exist are read as numbers.
sheet-doubt-merged = Merged cells have their value only in their first row.
sheet-doubt-rounded = Numbers with 16 or more digits may be rounded. Store long IDs as text.
sheet-doubt-zero = Formulas that were never computed are read as 0. Recalculate and save the file in a spreadsheet program.
sheet-doubt-total = Formulas over their own column may be totals, but their rows are read as data.
sheet-doubt-digits = Numbers keep digits that Excel hides, as in 1.2000000000000002. Use ROUND to remove them.
sheet-doubt-milliseconds = Times keep milliseconds that Excel hides, so midnight may be read as 23:59:59.995 of the day before.
sheet-refused = { $file } can’t be read as a table.
sheet-locked = It has a password, or is in the old .xls format. Save it as .xlsx without a password.
sheet-damaged = It is damaged, or is not a workbook. Save it again as .xlsx or as CSV.
sheet-too-large = It is too large. A workbook may have { $size } MiB, unpack to 200 times its size up to { $unpacked } MiB, and give { $csv } MiB of CSV. Save the sheet as CSV instead.
sheet-missing = It has no sheet “{ $sheet }”.
sheet-empty = Its sheet “{ $sheet }” is empty.
sheet-distant-cell = Its cell { $cell } is so far from the others that the table is too large. Delete that cell.

## The header and the format of a table

sheet-header-row = Header row
sheet-header-row-what = The number of the row with the column names. Rows above it are left out. Leave this empty to find the row automatically.
sheet-unnamed-column = a column with data has no name: { $files }; if the names are in another row, enter its number under “Header row”
sheet-result-as-csv = a result is read like a CSV file, with its first row as the header: { $files }
sheet-json-array = one JSON array, not JSON Lines: { $files }; to read one item per line, convert it first, for example with jq -c '.[]'
sheet-text-among-numbers = the cell is text, but is read as a number, because its column has numbers
sheet-one-column = the table is read as one column, because its header has no comma, semicolon or tab: { $files }; if the names are in another row, enter its number under “Header row”
sheet-values-as-text = the function gets the numbers and booleans of { $files } as text, where "9" is more than "25" and "false" counts as true; to get them as they are, name it mapValue or map_value
sheet-doubt-quotes = a quoted cell spans lines that look like rows, and counts as one cell

## Hidden rows and columns

sheet-hidden = { $count ->
    [one] The sheet has hidden or filtered cells ({ $parts }). Choose what to do with them.
   *[other] A sheet has hidden or filtered cells ({ $parts }). Your choice applies to all workbooks.
}
sheet-hidden-columns = columns: { $columns }
sheet-hidden-rows = rows: { $rows }
sheet-hidden-both = columns: { $columns }; rows: { $rows }
sheet-hidden-exclude = Leave them out
sheet-hidden-include = Include them like all other cells
sheet-hidden-excluded = Its hidden cells are left out ({ $parts }).
sheet-hidden-included = Its hidden cells are included ({ $parts }).

## Files that probably hold secrets

secrets-looking = Checking the files for passwords and keys…
secrets-lacks = First decide about the files above that may hold secrets.
secrets-found = { $count ->
    [one] This file may hold a secret, and other people could read it. Nothing has been sent. To send it anyway, tick it.
   *[other] These files may hold secrets, and other people could read them. Nothing has been sent. Tick those that you want to send anyway.
}
secrets-private-key = has a private key
secrets-password = has a password or token
secrets-hidden-cells = has hidden sheets, rows or columns
secrets-leave-out = { $count ->
    [one] Leave it out
   *[other] Leave them out
}
secrets-include = { $count ->
    [one] Include it
   *[other] Include them
}
secrets-include-ticked = Include only the ticked files
