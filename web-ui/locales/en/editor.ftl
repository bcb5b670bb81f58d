# The editor for functions.

editor-keys = Tab indents. To leave the editor, press Esc and then Tab.
editor-loading = Loading the editor… You can already type.
editor-not-loaded = The editor could not be loaded. You can still write and post your function, without colours and indenting.
editor-outdated = This server has a new version. Reload the page to get colours and indenting.
editor-earlier-code = Your earlier code
editor-language-guessed = The pasted code looks like { $language }, so the editor has switched to it.
editor-language-differs = This code looks like { $language }.
editor-language-use = Run it as { $language }
editor-language-lacks = This server doesn’t have { $language } yet.
editor-example-primes = Count prime numbers
editor-example-queue = Waiting time in a queue, as a chart
editor-example-epidemic = Epidemic with scipy, as a chart

## Python and its packages

editor-no-python = Python is not available on this server yet
editor-add-python = The operator{ $who } can add Python by running this command on the server.
editor-check-again = Check again
editor-packages-by-import = To use a package such as numpy or scipy, import it.
editor-packages = Your function runs in Python { $version } with { $packages }.
editor-missing = Missing packages: { $packages }
editor-add-packages = The operator{ $who } can add a set with all the packages of your function by running this command, with the key that published Python on this server.
editor-add-wheel = If a package is pure Python, you can also add its wheel (.whl) yourself under “More files”.

## Hints, which stand inside a message of a program or of the server.

editor-hint-package = add the package’s wheel under “More files”, or ask the operator{ $who } to add the package
editor-hint-files = tasks can read the files that you add under “More files”, and write to out/ if you choose to get the results as files
editor-hint-sweep = choose “Parameters” and enter n=START..END
editor-hint-reduce = remove reduce, or move it to a second job that gets this table as its data
editor-hint-bundle = only the command line can bundle packages
editor-hint-type = choose its type under “Column types”
