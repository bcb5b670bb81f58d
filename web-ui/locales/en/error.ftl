# Why something did not work.

trouble-unreachable = The server does not answer. This page keeps trying.
trouble-busy = The server is busy. This page keeps trying.
trouble-try-again = The server does not answer, or it is busy. Try again.
trouble-not-found = Not found, or not yours.
trouble-expired = The results of this job were kept until { $until } and are deleted since. What the volunteers agreed on can still be checked: search for the job on the Ledger page.
trouble-expired-some-time = The results of this job were kept for some days after its end and are deleted since. What the volunteers agreed on can still be checked: search for the job on the Ledger page.
trouble-not-approved = This server does not let your key post or read here. Ask its operator to approve the key.
trouble-refused = The server refuses this.
trouble-not-understood = The server’s answer cannot be understood.
trouble-other-ledger = This server has another ledger than before.
trouble-tampered = What the server sent is not what was signed. Nothing of it is used.
trouble-no-key = There is no key for posting jobs in this browser yet.
trouble-key = The key cannot be used.
trouble-key-unreadable = Your browser cannot read its storage now, where your key is kept. The key was not changed, and no new one was made. Restart the browser and open this page again, or load the key file.
trouble-program = This program cannot be used.
trouble-no-program = Choose a program first.
trouble-no-input = Choose the data first.
trouble-split = The input can’t be split this way.
trouble-args = An argument is not what the program takes.
trouble-no-arg = Fill in the arguments that the program needs.
trouble-too-large = This file is too large.
trouble-policy = Say which private group is to compute this job.
trouble-limits = A limit or the seed is not a value that is allowed.
trouble-job = This job isn’t allowed.
trouble-input-changed = The input can’t be read any longer, or it has changed. Choose it again.
trouble-guest = The program stopped with an error.
trouble-stopped = Stopped.
trouble-browser = Your browser can’t do that now. Close other tabs, or allow scripts and WebAssembly for this site.
trouble-details = Details

## What to do about it

trouble-no-data = Your data is empty, or it has only a header.
trouble-long-part = The part that begins in line { $line } is too long for one task. Break it into shorter parts, or split your data in another way.
trouble-open-quote = The CSV record that begins in line { $line } has a quote that is never closed.
trouble-not-fasta = This is not FASTA: look at line { $line }. Each record begins with a line that starts with >, and the lines below it have only residues.
trouble-not-text = This file is not plain text. Save a document as plain text (UTF-8) or CSV. Unpack an archive first.
trouble-not-unpacked = This file is compressed and can’t be unpacked. If it is whole, unpack it yourself first.
trouble-many-tasks = That would be too many tasks. Make the parts bigger.
trouble-unknown-split = There is no such way to split data, or the program doesn’t take it.
trouble-other-split = The data is split as { $found }, but this job needs a split such as { $needed }. Enter that as the split. For shared data, its owner must publish it again with that split.
trouble-old-program = This version of the program is too old for tables and seeds. Ask the operator of this server for its newest version.
trouble-range = Enter whole numbers. The last one must be higher than the first.
trouble-long-range = With these settings, the numbers are 0..{ $end }.
trouble-large-file = It has { $size }. At most { $most } are allowed.
trouble-no-module = It is not a WebAssembly module. Source code must be compiled first.
trouble-key-file = It is not the key file of somebody who posts jobs, or it is damaged.
trouble-long-run = It ran longer than its limit of { $seconds } s.
trouble-reduce = While the results were put together: { $how }.
