# Post a job.

submit-heading = Post a job
submit-step-program = What to compute
submit-step-data = Your data
submit-step-post = Post it

## Draft

submit-draft-recovered = This is a draft that you have not posted. Check its files and who may see the job.
submit-draft-discard = Discard this draft…
submit-draft-set-aside = Your earlier draft is kept. To go on with it, open “Post a job” in a new tab.
submit-draft-discard-question = Discard this draft?
submit-draft-discard-effect = Everything that you have entered in this form is deleted.
submit-draft-discard-yes = Discard the draft
submit-draft-discard-no = Keep the draft
submit-draft-example = The program is chosen, but your draft has kept its own data and settings. To replace them, press “Fill in an example”.

## Approval

submit-approval = You can’t post jobs here yet
submit-approval-what = This server accepts jobs only from browsers that its operator{ $who } has approved. You can still fill in the form, and your browser will save it.
submit-approval-ask = Ask for approval
submit-approval-line = The operator{ $who } can also approve you by running this command on the server.
submit-approval-own = Is this your own server? Run the command there yourself, or open the link that the server printed when it started.
submit-approval-done = The operator{ $who } has approved this browser. You can post jobs.
submit-lacks-approval = The operator{ $who } must approve your browser first: see the top of this page.

## Program

submit-kind = Kind of program
submit-kind-ready = An existing program
submit-kind-own = Your own function
submit-program = Program
submit-program-all = All programs
submit-program-choose = Choose…
submit-program-loading = Loading the programs…
submit-program-about = About this program
submit-card-wordcount = How often each occurs
submit-card-grep = Lines that match
submit-card-csv-stats = Statistics per column
submit-card-align = DNA or proteins
submit-card-kmers = Frequencies of k-mers
submit-card-fractal = The Mandelbrot set
submit-card-montecarlo = Monte Carlo simulation
submit-card-primes = In a range of numbers
submit-card-nqueens = A chess puzzle
submit-module-size = Size
submit-module-hash = Fingerprint (SHA-256)
submit-module-imports = System calls
submit-module-no-imports = none
submit-module-reduce = Result
submit-module-licence = Licence
submit-module-source = Source
submit-module-accepted = Checked: it can only compute. It has no network and no clock, and only the files that you give it.
submit-module-plain = It has no description file (manifest), so it is treated as a plain tool. You give it a command line, and get what it prints or writes.
submit-upload = Upload your own program
submit-upload-guide = How to run your own tool here
submit-upload-file = Choose a program (.wasm)
submit-upload-what = A command-line tool compiled to WebAssembly (WASI preview 1). If it comes with a .json file, choose both.
submit-docs = How to write a function
submit-upload-size = Size as uploaded
submit-upload-hash = Fingerprint as uploaded
submit-upload-changed = It was modified so that it gives the same result on every computer:
submit-upload-metered = it counts its steps, so that it stops at the same limit everywhere
submit-upload-canonical =
    { $count ->
        [one] { $count } calculation gives the same value everywhere if its result is “not a number”
       *[other] { $count } calculations give the same value everywhere if their result is “not a number”
    }
submit-upload-frames =
    { $count ->
        [one] { $count } function checks how deeply calls are nested
       *[other] { $count } functions check how deeply calls are nested
    }
submit-upload-grows =
    { $count ->
        [one] memory growth is checked against the job’s limit, in { $count } place
       *[other] memory growth is checked against the job’s limit, in { $count } places
    }
submit-upload-dropped = { $size } of names and debug information were removed
submit-upload-may-fail = The program may not expect these differences:
submit-caveat-unsupported = { $functions }: these calls always return “not supported”.
submit-caveat-files = Files: the program can list and write files only in a job with files or parameters. Other jobs can read only /common, if they have a common file.
submit-caveat-clock = Clock: simulated. It advances by one microsecond with each call, and sleep returns immediately.
submit-caveat-random = Random numbers: the same for every volunteer of a task.
submit-caveat-recursion = Recursion: at most 4,096 nested calls, or fewer if functions have many local variables.
submit-caveat-growth = Memory: growing beyond { $mib } MiB is refused.
submit-caveat-initial = Memory: every task needs { $mib } MiB at startup, and its limit is { $limit } MiB.
submit-reduce-none = the results of all tasks, one after the other
submit-reduce-final = put together in this browser at the end
submit-reduce-associative = put together in this browser while results arrive

## Your own function

submit-function = Your own function
submit-function-language = Language
submit-function-example = Example
submit-function-own = Your own code
submit-function-map = gets each row of a table, each line or each number. Numbers arrive as numbers.
submit-function-reduce = can combine what it returns. It gets a list of all these values.
submit-function-sweep = gets one combination of your parameters, and returns its result.
submit-function-line = Line { $line } of your function:
submit-function-go = Go to this line
submit-example-days = Days above a limit
submit-example-totals = Total per group
submit-example-longest = Longest word of each line
submit-example-dice = Throw dice

## Data

submit-input-kind = Where the data comes from
submit-input-files = Files
submit-input-text = Text
submit-input-range = Numbers
submit-input-parameters = Parameters
submit-input-source = Published data
submit-input-text-paste = Paste your text here
submit-input-example = Fill in an example
submit-example-question = Replace what you have entered?
submit-example-effect = The example overwrites your text or numbers, and your settings for this program.
submit-example-yes = Use the example
submit-example-no = Keep my entries
submit-no-data = No data? Each program has an example.
submit-adapt-example = This function is an example. Adapt it to your data.
submit-files-choose = Choose files
submit-folder-choose = Choose a folder
submit-files-drop = Or drop files or a folder here.
submit-from = Or use the result of one of your jobs
submit-from-choose = Choose a job
submit-from-waiting = Tasks done: { $done } of { $count }. Keep this page open. When the job has ended, your browser checks its result and adds it here as a file.
submit-from-no-result = This job has no complete result. Its page says why.
submit-from-doubt = { $verdict } The result is used here once that is resolved. To use it anyway, open the job and download its result.
submit-from-open = Open that job
submit-files-chosen =
    { $count ->
        [one] { $count } file, { $size }
       *[other] { $count } files, { $size }
    }
submit-files-more =
    { $count ->
        [one] and { $count } more
       *[other] and { $count } more
    }
submit-range-start = First number
submit-range-end = Up to (not included)
submit-range-chunk = Numbers per task
submit-range-tasks = How the work is cut into tasks
submit-range-follows = This program needs no data. The numbers follow its settings.
submit-source-name = Name of the data
submit-source-what = For example logs for the newest version, or logs@7 for version 7.
submit-source-version = Version { $version }, { $size }
submit-source-all = All published data
submit-args = Settings
submit-command = Command line
submit-command-what = Type it as in a shell, with or without the tool’s name. Put quotes around an argument that has spaces.
submit-command-unnamed = Type only the arguments, as in a shell. Leave out the tool’s name: the server does not keep it. Put quotes around an argument that has spaces.
submit-command-braces = { $braces } stands for each input file. You get back what the tool prints, and the files that it writes to out/.
submit-command-no-files = The tool gets { $braces } unchanged. To make it stand for each input file, tick “Give me the results as files” below.
submit-command-args = The tool gets these arguments:
submit-command-quote = The quote { $quote } is not closed.
submit-command-backslash = The line ends with a backslash (\). Remove it, or continue on the next line.
submit-command-pipe = Pipes (|) are not supported: a job runs one tool. If | belongs to an argument, put that argument in single quotes.
submit-command-redirection = Redirection (< and >) is not supported. Leave it out: the tool reads your data as its standard input, and you get back what it prints. If the sign belongs to an argument, put that argument in single quotes.
submit-command-several = Several commands (; & && ||, round brackets, or a new line) are not supported: a job runs one tool. If the sign belongs to an argument, put that argument in single quotes.
submit-command-variable = Variables ($NAME, or NAME=value before the tool) are not supported. Type the value itself. If $ belongs to an argument, put that argument in single quotes.
submit-command-substitution = Command substitution with $(…) or `…` is not supported. Type the value itself, or put the argument in single quotes.
submit-command-wildcard = Wildcards ({ $sign }) are not supported. Choose the files above, and write { $braces } for each of them. If { $sign } belongs to an argument, put that argument in single quotes.
submit-command-list = Lists in braces, such as { $example }, are not supported. Write out each argument, or put the argument in single quotes.
submit-command-home = The home folder (~) is not supported: volunteers can’t reach your computer. Add the file under “More files”, and type its name.
submit-command-comment = Comments (#) are not supported. If # belongs to an argument, put that argument in single quotes.
submit-args-foreign = Unlike in GNU parallel, the tool gets { $placeholder } unchanged. Use { $braces } for the whole path of the input file.
submit-args-choose = Choose…
submit-args-default = { $value } (default)
submit-args-yes = Yes
submit-args-no = No
submit-args-whole = Enter a whole number from { $min } to { $max }.
submit-args-number = Enter a number from { $min } to { $max }.
submit-args-too-long = This text is too long.
submit-sweep = Parameters, one on each line
submit-sweep-what = Each combination is a task, and a row of the result. A range stops before its end: 1..100 means 1 to 99, and 0.1..0.4:0.1 means 0.1, 0.2 and 0.3.
submit-sweep-tool = Put { $braces } in the argument that should get the value.
submit-sweep-file = Choose a CSV or .xlsx file
submit-sweep-file-what = Its header names the parameters. Each row is one combination.
submit-more = More files
submit-more-sweep = More files, and parameters
submit-more-what = Every task can read these files by their paths, such as data/model.bin. Volunteers can read them too.
submit-more-wheels = Your function can import Python files and wheels (.whl) that you add here. pip download NAME fetches the wheels of a package.
submit-more-files = Add files
submit-more-folder = Add a folder
submit-more-remove = Remove
submit-more-output = Give me the results as files: a zip of what each task prints, or writes to out/.

## Tasks

submit-preview-working = Checking…
submit-preview-progress = Reading your data: { $done } of { $total }
submit-preview-tasks =
    { $count ->
        [one] { $count } task
       *[other] { $count } tasks
    }
submit-preview-bytes = , { $total } in total, the largest { $longest }
submit-preview-first = The first task begins with:
submit-preview-binary = The first task’s data is not text, so it has no preview.
submit-input-changes = Input: { $changes }
submit-input-warning = Warning: { $warning }
submit-input-pasted = the text
submit-input-shared = the common file
submit-input-unpacked = unpacked ({ $packing }): { $files }
submit-input-decoded = { $encoding } converted to UTF-8: { $files }
submit-input-mark = byte-order mark removed: { $files }
submit-input-crlf = CR LF line endings converted to LF: { $files }
submit-input-cr = CR line endings converted to LF: { $files }
submit-input-rows = lines above the CSV header left out: { $files }
submit-input-row-names = first column read as row names, as the header is one cell short: { $files }
submit-input-comments = comment lines (;) left out: { $files }
submit-input-system = system files left out: { $files }
submit-input-empty = empty files left out: { $files }
submit-input-links = links left out: { $files }
submit-input-stays-packed = compressed ({ $packing }), and passed to programs unchanged: { $files }; unpack it first if the program reads text
submit-input-stays-encoded = { $encoding }, and passed to programs unchanged: { $files }; save it as UTF-8 if the program reads text
submit-input-keeps-mark = begins with a byte-order mark, which is passed to programs unchanged: { $files }
submit-input-nul = contains NUL bytes, so it is treated as binary and left unchanged: { $files }
submit-input-residues = sequences have characters other than letters, *, - and .: { $files } (line { $line })
submit-parts-short = A task takes about { $seconds } s. Tasks this short waste time. Make the parts bigger.
submit-parts-long = A task takes about { $seconds } s. If a volunteer leaves, a lot of work is lost. Make the parts smaller.
submit-parts-use = Use { $split }
submit-sized = The job needs a lot of computing, so it is split into smaller tasks, of about 10 seconds each if possible.
submit-sized-whole = The tasks are long, but splitting them further would change the result.

## Trying it here

submit-try-stop = Stop
submit-try-runs = Testing in this browser…
submit-try-unfinished = No error so far, but the test needs more time.
submit-try-stopped = The test did not finish.
submit-try-to-end = Run the whole test
submit-try-details = See the test’s details
submit-try-works = It works on the first task.
submit-try-wrong = The result would be wrong.
submit-try-doubtful = It ran, but the result may be wrong.
submit-try-failed = The test failed.
submit-try-reduce-failed = map works, but reduce stopped with an error.
submit-try-why = Reason: { $why }.
submit-try-used = { $seconds } s, { $mib } MiB of memory.
submit-try-mapped = The output of map begins with:
submit-try-mapped-nothing = map returned nothing.
submit-try-reduced = The result after reduce begins with:
submit-try-output = Its output begins with:
submit-try-no-output = It has no output.
submit-try-files = Its first output files:
submit-try-lost = Write results to out/, and temporary files to tmp/. These files are outside out/, so they are discarded:
submit-try-lost-by-reduce = The result is only what reduce returns. The files that it writes are discarded:
submit-crash-cause = Cause
submit-crash-function = In the function
submit-crash-callers = Called from
submit-crash-depth = Stack exhausted: calls are nested too deeply. Replace the recursion with a loop, or use smaller inputs.
submit-crash-stack = Stack exhausted: local variables need too much memory. Allocate large arrays on the heap, or link with a larger stack.
submit-crash-bounds = Memory access out of bounds
submit-crash-division = Division by zero
submit-crash-overflow = Integer overflow in a division or a conversion from a float
submit-crash-call = Call through a null or invalid function pointer, or with the wrong signature
submit-crash-missing = Call of a function that was not linked
submit-crash-exception = Abort after an uncaught exception
submit-crash-abort = Abort
submit-hint = Hint for { $function }:
submit-hint-nothing = It returned nothing. Is a return statement missing?
submit-hint-cut = The result depends on where your data is split into tasks. Each task sees only its own lines. Combine them in reduceValues (Python: reduce_values).
submit-hint-equal-rows = Equal rows in different tasks would get the same random numbers. Add a column that numbers the rows.
submit-hint-not-a-number = NaN means “not a number”. A value in the calculation was missing or was not a number.
submit-hint-repeated = A number appears twice in a row, as in “3.53.5”, because the function got it as text. With mapValue or map_value it gets numbers.
submit-hint-object = “[object Object]” is an object that was converted to text. Return the object itself, or only the part that you need.
submit-hint-missing = “{ $value }” stands for a value that does not exist. Check the names of the fields.

## Trust level

submit-trust = Trust level: how many volunteers must agree on each result?
submit-trust-standard = Standard
submit-trust-careful = Careful
submit-trust-strict = Strict
submit-trust-custom = Custom
submit-trust-count = Volunteers per task
submit-trust-level = { $m } of { $k } agree: { $m } volunteers, { $m }× the work
submit-trust-price = Each task runs about { $runs } times.
submit-trust-odds = If { $percent }% of volunteers cheat together, the vote alone gets about { $right } in { $tasks } tasks right.
submit-trust-honest = If nobody cheats, no wrong result is accepted.
submit-trust-assumes = How much safer is a higher level?
submit-trust-share = Suppose { $percent }% of volunteers cheat together
submit-trust-percent = { $percent }%
submit-trust-fewer = Suppose that fewer cheat
submit-trust-more = Suppose that more cheat
submit-trust-assumption = The share of cheaters is only an assumption. The estimate also assumes that all cheaters give the same wrong result, and that each volunteer is chosen at random from many. It leaves out that the server normally settles disagreements itself, and has the work of caught cheaters checked again. Even so, a single wrong result can survive, and nobody can prove that different volunteers are different people.

## Posting

submit-job-title = Title
submit-job-title-what = Volunteers see it.
submit-face = Make it public?
submit-face-nothing = Not public
submit-face-progress = Public progress
submit-face-result = Public progress and result
submit-face-draws = This program makes a picture. People who can see the job’s progress can also see the picture.
submit-face-purpose = What is it for?
submit-face-purpose-what = Everybody can read this.
submit-face-by = Who is posting it? For example, your name or your class.
submit-who-understood = I understand that volunteers and this server can read my data.
submit-time = Ready in { $time }
submit-time-here = On this computer alone: { $time } with
submit-time-faster = This computer alone is faster: { $time } with
submit-time-limits = The job will take longer if some volunteers do not accept tasks with your limits.
submit-time-longer = A task was too long to measure, so the job may take much longer.
submit-post = Post the job
submit-post-anyway = Post anyway
submit-after-test = The job will be posted if the test finds no error.
submit-volunteers =
    { $count ->
        [one] { $count } volunteer can take this job now.
       *[other] { $count } volunteers can take this job now.
    }
submit-lacks-program = Choose a program first.
submit-lacks-data = Choose your data first.
submit-lacks-result = The result of the earlier job is not here yet.
submit-lacks-parameters = Enter the parameters first.
submit-lacks-arg = Fill in “{ $name }” first.
submit-wrong-arg = Correct “{ $name }”.
submit-lacks-function = Write your function first.
submit-lacks-title = Enter a title. Everybody will see it.
submit-lacks-consent = Tick “I understand” first.
submit-uploading = Uploading: { $done } of { $total }

## Advanced

submit-advanced = Advanced
submit-advanced-policy = your choice of volunteers
submit-advanced-limits = your own limits
submit-advanced-no-compile = not compiled
submit-advanced-file = a common file
submit-policy = Choice of volunteers
submit-policy-balanced = Balanced: prefers a reliable and fast volunteer for a task’s first run, then draws the others at random.
submit-policy-random = Random: everybody has the same chance.
submit-policy-fast = Fast: the quickest volunteers run a task at the same time. This gives up the random draw, so cheaters who answer quickly can form a majority.
submit-policy-proven = Proven: only volunteers with a good record. The job waits while there are too few.
submit-policy-diverse = Diverse: from as many networks, browsers and computers as possible.
submit-policy-pool = A private group: only its members. They and the operators can read your data.
submit-policy-pool-name = Name of the group
submit-referee = If 15 volunteers can’t agree on a task, let the server decide. The ledger will record it.
submit-parts = Data
submit-split = How to split it
submit-split-what = For example lines:64KiB, or lines:count=100 for 100 lines in each task. Leave empty to let a test run choose.
submit-split-takes = The program accepts:
submit-common = Choose a common file
submit-common-what = One more file that every task can read, such as a word list. Tasks find it under the name /common.
submit-fresh = Earlier results
submit-fresh-what = If one of your earlier jobs computed the same tasks, its results are reused.
submit-fresh-choose = Compute everything again
submit-compile = Compiling
submit-compile-what = Compiling makes heavy functions several times as fast. It needs volunteers with Manyhands 0.7.0 or newer.
submit-compile-choose = Do not compile the function
submit-not-compiled-volunteers = The function will not be compiled, because too few volunteers have Manyhands 0.7.0 or newer.
submit-not-compiled-reuse = The function will not be compiled, so that the results of your earlier job can be reused.
submit-not-compiled-differs = Compiling changed the output of the function in a test. That is a bug in Manyhands. The job will run without compiling.
submit-sample = Check in this browser
submit-sample-what = While the job’s page is open, your browser recomputes a secret random sample on one core. By default that is 5% of the tasks, at least 1 and at most 300, as far as time allows. If you choose a number, the result waits for it.
submit-sample-size = Tasks to recompute: a number, 0 or “all” (optional)
submit-sample-wrong = Enter a whole number or “all”, or leave it empty.
submit-limits = Limits for each task
submit-limits-what = Leave empty to use the program’s defaults.
submit-limit-memory = Memory, for example 256MiB
submit-limit-memory-wrong = Enter a size from 64KiB to 2GiB.
submit-limit-output = Result, for example 16MiB
submit-limit-output-wrong = Enter a size of at most 64MiB.
submit-limit-wall = Time in seconds
submit-limit-wall-wrong = Enter a number of seconds, such as 120, or a time such as 30min or 6h.
submit-limit-fuel = Calculation steps (instructions), for example 2e9
submit-limit-fuel-wrong = Enter a whole number, such as 2e9.
submit-seed = Seed for random numbers
submit-seed-wrong = Enter a whole number, or 64 hexadecimal digits.
submit-line = The same job from the command line
submit-line-how = First save any pasted text as input.txt, and your own function under the file name shown in the command.

## Key

submit-key = Your key
submit-key-what = Your key signs your jobs and the data that you publish. You need it to see your results, and to publish new versions of your data.
submit-key-looking = Looking for your key…
submit-key-make = Create a key
submit-key-name = Key
submit-key-kept = Stored
submit-key-in-webcrypto = safely in this browser
submit-key-wrapped = encrypted, in this browser
submit-key-in-memory = only in memory: it is lost when you close this page
submit-key-save-now = Save the key file now. It lets you use your jobs and your data in any browser and on the command line.
submit-key-save = Save the key file
submit-key-saved = The key file was downloaded. Keep it in a safe place.
submit-key-earlier = Earlier keys of this browser
submit-key-use-earlier = Use it again
submit-key-safe = I’ve saved it
submit-key-load = Load a key file
submit-will-wait = This job will wait.
submit-too-few = It needs { $needed } volunteers besides you, and { $count } can take it now.
submit-too-few-ways = After posting you can invite others, or compute it in this browser without a vote.
submit-drawn-anew = A public picture is always computed again, even if you posted it before, so that people can help. You can change this under Advanced.
submit-input-converted = converted to UTF-8 as requested: { $files }
submit-input-not-converted = already in Unicode, so not converted: { $files }
submit-encoding = Encoding of the files
submit-convert = Convert to UTF-8
submit-converting = Converting…
submit-converted = Converted from { $encoding }. Check the text above. If it looks wrong, choose the files again.
submit-encoding-western = Western European
submit-encoding-central = Central European
submit-encoding-cyrillic = Cyrillic
submit-encoding-simplified = Simplified Chinese
submit-encoding-traditional = Traditional Chinese
submit-encoding-japanese = Japanese
submit-encoding-korean = Korean
submit-encoding-mac = Western European, older Macs
submit-picture-preview = Preview of the picture
submit-picture-preview-what = A small preview, drawn in your browser.
submit-picture-drawing = Drawing the preview…
submit-picture-missing = No preview for these settings
submit-approval-note = Who are you, and what do you want to compute?
submit-approval-asked = You asked on { $at }. The operator{ $who } can see your request, and this page will show the answer.
submit-approval-declined = Your request was declined. You may ask again.
submit-volunteers-some = { $count } volunteers are connected. The job will wait if too few of them match your choice of volunteers.
submit-deadline = Deadline: stop if unfinished after
submit-deadline-days =
    { $count ->
        [one] { $count } day
       *[other] { $count } days
    }
submit-deadline-hours =
    { $count ->
        [one] { $count } hour
       *[other] { $count } hours
    }
