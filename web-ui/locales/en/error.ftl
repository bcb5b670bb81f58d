# Why something did not work.

error-unreachable = The server is not responding. This page keeps trying.
error-busy = The server is busy. This page keeps trying.
error-try-again = The server is busy or not responding. Try again.
error-not-found = Not found, or not yours.
error-expired = The results of this job were kept until { $until } and have been deleted. To check what the volunteers agreed on, search for the job on the Ledger page.
error-expired-some-time = The results of this job were kept for some days after it ended and have been deleted. To check what the volunteers agreed on, search for the job on the Ledger page.
error-not-approved = This server does not let your key post or read here. Ask its operator{ $who } to approve the key.
error-refused = The server refused the request.
error-not-understood = The server’s response could not be read.
error-other-ledger = This server has a different ledger than before.
error-wrong-data = This data comes from a result that is in doubt or wrong. Its page says why, and how to renew it.
error-tampered = What the server sent does not match what was signed, so it was discarded.
error-no-key = There is no key for posting jobs in this browser yet.
error-key = The key cannot be used.
error-key-unreadable = Your browser cannot read the storage that holds your key. The key was not changed or replaced. Restart the browser and open this page again, or load the key file.
error-program = This program cannot be used.
error-no-program = Choose a program first.
error-no-input = Choose the data first.
error-split = The input can’t be split this way.
error-sweep = These parameters can’t be used.
error-files = The files of this job can’t be used.
error-args = An argument is not valid for this program.
error-no-arg = Fill in the arguments that the program needs.
error-too-large = This file is too large.
error-policy = Enter the private group that should compute this job.
error-limits = A limit, the seed or the number of tasks to recompute has an invalid value.
error-job = This job isn’t allowed.
error-input-changed = The input has changed or can no longer be read. Choose it again.
error-guest = The program stopped with an error.
error-stopped = Stopped.
error-browser = Your browser can’t do that now. Close other tabs, or allow scripts and WebAssembly for this site.
error-details = Details

## What to do about it

error-no-data = Your data is empty, or it has only a header.
error-long-part = The part that starts on line { $line } is too long for one task. Break it into shorter parts, or split your data in another way.
error-open-quote = The CSV record that starts on line { $line } has a quote that is never closed.
error-not-fasta = This is not FASTA: see line { $line }. Each record must start with a line that begins with >, followed by lines that contain only residues.
error-not-text = This file is not plain text. Save a document as plain text (UTF-8) or CSV. Unpack an archive first.
error-json-table = This file is JSON or JSON Lines, and a table is needed. Convert it to CSV, or read JSON Lines with a function mapValue.
error-header-row = “Header row” must be the number of a filled row near the top of a table. Leave it empty if the data isn’t read as a table, or is a result with named columns.
error-not-unpacked = This file is compressed and can’t be unpacked. If it isn’t damaged, unpack it yourself first.
error-many-tasks = That would be too many tasks. Make the parts bigger.
error-unknown-split = This way of splitting data is unknown, or the program doesn’t support it.
error-other-split = The data is split as { $found }, but this job needs a split such as { $needed }. Enter that as the split. For published data, its owner must publish it again with that split.
error-old-program = This version of the program is too old for new jobs. Ask the operator of this server{ $who } for its newest version.
error-range = Enter whole numbers without commas. The last must be higher than the first.
error-long-range = With these settings, the range must lie within 0..{ $end }.
error-large-file = Its size is { $size }. The limit is { $most }.
error-sweep-form = Write a name and its values on each line, such as rate=0.1,0.2 or seed=1..100.
error-many-points = There are more than { $most } combinations. Use fewer values.
error-unused-parameter = Put { $braces } in the argument that should get its value, or remove this parameter.
error-sweep-data = Parameters can’t be combined with this data. Choose “Parameters”, and add your data under “More files”.
error-native-wheel = The package { $name } has native code, which volunteers cannot run. Remove it. Wheels whose names end in none-any.whl work.
error-not-kept = Your browser no longer has { $name }. Choose it again, or remove it.
error-private-files = These files are needed to put the result together. Ask the person who posted the job for its link.
error-posted-elsewhere = This job can’t be copied here. The server no longer has its files, they are larger than 256 MiB, or they can’t be put together from its tasks.
error-not-repeatable = A job with files can be repeated only if its input is published data. Even then, its results can’t be published.
error-no-module = This file is not a WebAssembly module. Source code must be compiled first.
error-key-file = This is not a submitter’s key file, or it is damaged. A volunteer’s key file opens no jobs: choose the file that you saved after posting a job.
error-long-run = The program ran longer than its limit of { $seconds } s.
error-reduce = While putting the results together: { $how }.
error-encoding = A file is not in this encoding, so nothing was converted. Try another one.
error-deleted = The data of this job was deleted by its owner or by an admin. To check what the volunteers agreed on, search for the job on the Ledger page.
error-rules = The rules of private sums do not allow this.
