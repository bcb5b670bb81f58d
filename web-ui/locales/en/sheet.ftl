## Workbooks (.xlsx) as input

sheet-choose = Sheet
sheet-reading = Reading the workbook…
sheet-read = The sheet “{ $sheet }” of { $file } is read as a CSV table. Numbers lose their formatting, and dates look like 2025-03-01. The rest of the workbook stays on this device.
sheet-kept = The sheet “{ $sheet }” was read as a CSV table. To use another sheet or the whole workbook, choose the file again.
sheet-try-another = The sheet “{ $sheet }” was read. If your table is on another sheet of the workbook, choose that one under “Sheet”.
sheet-doubt = { $doubt } The first one is in cell { $cell }.
sheet-doubt-date = Dates that don’t exist are read as numbers.
sheet-doubt-merged = A number in merged cells counts once, in their first row.
sheet-doubt-rounded = Numbers with 16 or more digits may be rounded. Store long IDs as text.
sheet-doubt-digits = Numbers keep digits that Excel hides, as in 1.2000000000000002. Use ROUND to remove them.
sheet-doubt-milliseconds = Times keep milliseconds that Excel hides, as in 14:30:00.250.
sheet-refused = { $file } can’t be read as a table.
sheet-locked = It has a password, or is in the old .xls format. Save it as .xlsx without a password.
sheet-damaged = It is damaged, or is not a workbook. Save it again as .xlsx or as CSV.
sheet-too-large = It is too large. A workbook may have { $size } MiB, unpack to 200 times its size up to { $unpacked } MiB, and give { $csv } MiB of CSV. Save the sheet as CSV instead.
sheet-missing = It has no sheet “{ $sheet }”.
sheet-empty = Its sheet “{ $sheet }” is empty.
sheet-distant-cell = Its cell { $cell } is so far from the others that the table is too large. Delete that cell.

## The header and the format of a table

sheet-header-row = Header row
sheet-header-row-what = The number of the row with the column names, or 0 if there is none. Rows above it are left out. Leave this empty to find the row automatically.
sheet-unchecked-cut = The work is too heavy to check whether smaller tasks give the same result. Set the size of tasks yourself: one line or number for each task if they are independent, or more to keep them together.
sheet-json-array = one JSON array, not JSON Lines: { $files }; to read one item per line, convert it first, for example with jq -c '.[]'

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

## Lines that need a choice

sheet-rows = Doubtful rows
sheet-rows-stop = Stop and show me the first one
sheet-rows-skip = Leave them out
sheet-rows-keep = They are data
sheet-row-note = { $row } may be a comment or a note. Choose what to do under “Doubtful rows”.
sheet-row-total = { $row } may be a total. Choose what to do under “Doubtful rows”.
sheet-row-units = { $row } may contain units. Choose what to do under “Doubtful rows”. If it has the names of the columns, enter its number under “Header row”.
sheet-row-quotes = { $row } has a quote that joins the following rows into one cell. Remove the quote. If these lines are one cell, say under “Doubtful rows” that they are data.
sheet-row-too-wide = { $row } has more cells than the header. Correct the file, or leave the row out under “Doubtful rows”.
sheet-header-is-data = { $row } looks like data, and not like the names of the columns. Under “Header row”, enter 0 if the table has no header, or else the header’s number.
sheet-header-is-title = { $row } may not be the header. Under “Header row”, enter the number of the row with the names of the columns.
sheet-not-utf8 = Line { $line } of { $file } is not UTF-8, so some letters would be lost. Choose the file’s encoding.
sheet-encoding-unchanged = Pass the bytes on unchanged
sheet-not-computed = The formula in its cell { $cell } was never computed. Recalculate and save the file in a spreadsheet program.
sheet-merged-number = Its cell { $cell } is merged with the number above it. If that number belongs to each row, unmerge the cells and fill them in. If it counts only once, keep the rows under “Doubtful rows”.
sheet-total = The formula in its cell { $cell } may be a total. Choose what to do under “Doubtful rows”.
sheet-no-data-left-out = comments and repeated headers left out: { $files }
sheet-lists-read = each row of this result read as a list: { $files }
sheet-lists-named = a result of lists, read as a table without a header: { $files }
sheet-array-unpacked = each item of the JSON array read as a line: { $files }
sheet-rows-left-out = { $count ->
    [one] { $count } doubtful row left out: { $files }
   *[other] { $count } doubtful rows left out: { $files }
}
