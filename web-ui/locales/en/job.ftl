# The page of a job, and its full-screen view.

job-heading = Job
job-purpose = What it is for
job-untitled = Untitled job
job-loading = Loading the job…
job-uploading = Uploading: { $done } of { $total }
job-from-storage = Read from a storage node, without the main server. Unfinished tasks make no progress on this page.
job-other-ledger = Review this on the Ledger page

## Helping

job-help = Help with this job
job-help-project = Your browser can compute parts of this job and of others in its project.
job-help-what = Your browser can compute a part of it. It may get parts of other jobs, too.

## State

job-stale =
    { $seconds ->
        [one] Last updated { $at }. Trying again in { $seconds } second.
       *[other] Last updated { $at }. Trying again in { $seconds } seconds.
    }
job-retry = Try now
job-reason-cancelling = being cancelled
job-reason-expired = its deadline has passed
job-reason-stopping = being stopped by the operator{ $who }
job-reason-operator = by the operator{ $who }
job-reason-inputs = its data was not uploaded in time
job-reason-source = access to its data has ended
job-reason-program = its program was withdrawn before it started
job-reason-policy = its selection policy was withdrawn before it started
job-reason-deleted = its data was deleted on request
job-reason-failures = too many of its tasks have failed
job-reason-lost = the server has lost data that it needs; post it again
job-reason-contradicted = a wrong result was found, so it is running again
job-announced = At least { $percent }% of the tasks are finished.
job-announced-all = All tasks are finished.

## Progress

job-progress = Progress
job-done-of =
    { $count ->
        [one] of { $count } task done
       *[other] of { $count } tasks done
    }
job-answering =
    { $count ->
        [0] No volunteer is answering.
        [one] { $count } volunteer is answering.
       *[other] { $count } volunteers are answering.
    }
job-left = Time left: { $time }.
job-unconfirmed =
    { $count ->
        [one] { $count } result is waiting for confirmation.
       *[other] { $count } results are waiting for confirmation.
    }
job-quiet = No result for { $time }.
job-took =
    { $reused ->
        [0] Took { $time }.
        [one] Took { $time }, with { $reused } reused result.
       *[other] Took { $time }, with { $reused } reused results.
    }
job-alone =
    { $cores ->
        [one] This computer alone: about { $time } (sandbox, { $cores } core).
       *[other] This computer alone: about { $time } (sandbox, { $cores } cores).
    }
job-slower = The volunteers were slower.
job-time-seconds = { $amount } s
job-time-minutes = { $amount } minutes
job-time-hours = { $amount } hours
job-done-line =
    { $count ->
        [one] { $done } of { $count } task done
       *[other] { $done } of { $count } tasks done
    }
job-reuse =
    { $count ->
        [one] { $taken } of { $count } result was reused
       *[other] { $taken } of { $count } results were reused
    }
job-reuse-why = Why earlier results could not be used
job-reuse-group =
    { $count ->
        [one] { $count } task: { $why }
       *[other] { $count } tasks: { $why }
    }
job-reuse-new-input = new data
job-reuse-not-shared = the earlier job does not allow reuse of its results
job-reuse-program = a different program or program version
job-reuse-args = different arguments
job-reuse-common-file = a different common file or function
job-reuse-seed = a different random seed
job-reuse-memory = a different memory limit
job-reuse-policy = volunteers are chosen differently
job-reuse-referee = only one of the jobs lets the server decide when volunteers can’t agree
job-reuse-trust = more volunteers per task than before
job-reuse-fuel = a lower limit on computing per task
job-reuse-output = a lower limit on the result size
job-reuse-failed = failed in the earlier job
job-reuse-void = the earlier result was wrong
job-reuse-output-deleted = the earlier result was deleted
job-reuse-audited = computed again to check the earlier result, or because it is in doubt
job-picture-so-far =
    { $count ->
        [one] The picture so far. { $done } of { $count } task is done.
       *[other] The picture so far. { $done } of { $count } tasks are done.
    }
job-tasks-so-far =
    { $count ->
        [one] { $count } task: { $done } done, { $failed } failed
       *[other] { $count } tasks: { $done } done, { $failed } failed
    }
job-helpers =
    { $count ->
        [0] No confirmed results yet
        [one] { $count } volunteer has helped so far
       *[other] { $count } volunteers have helped so far
    }
job-helpers-ended =
    { $count ->
        [0] Nobody helped
        [one] { $count } volunteer helped
       *[other] { $count } volunteers helped
    }
job-helpers-more = { $count } more
job-invite = Invite volunteers:
job-invite-nobody = Other devices need an https address to help. The operator{ $who } can run:

## Full screen

job-screen = Big screen
job-screen-back = Back to the job
job-screen-join = Help with your phone or laptop:
job-screen-code = QR code for { $address }
job-screen-no-code = The QR code can’t be drawn. Type the address instead.
job-screen-new = { $name }, new

## Result

job-result = Result
job-result-ready = Ready
job-result-so-far =
    { $count ->
        [one] { $done } of { $count } task put together so far
       *[other] { $done } of { $count } tasks put together so far
    }
job-result-reducing = Putting the result together…
job-result-stop = Stop
job-result-again = Put the result together
job-result-incomplete =
    { $missing ->
        [one] { $missing } task has no result.
       *[other] { $missing } tasks have no result.
    }
job-result-first = Task { $task }:
job-result-partial = Show the partial result
job-result-missing =
    { $missing ->
        [one] This result is partial: { $missing } task is missing.
       *[other] This result is partial: { $missing } tasks are missing.
    }
job-result-equal-runs = All runs that differ only in “{ $name }” gave the same result. If they should differ, seed their random numbers with that parameter, and not with a constant.
job-result-equal-labels = All runs that differ only in “{ $name }” gave the same result. A seed from the clock is the same in each task, so give the program that parameter as its seed.
job-result-repeated-points = This job repeats { $count } of its parameter combinations. Identical combinations give the same result, even with random numbers. For different runs, add a column that numbers them.
job-result-download = Download
job-result-zip =
    { $count ->
        [one] Download { $count } file (zip)
       *[other] Download { $count } files (zip)
    }
job-result-download-original = Text
job-result-download-combined = Combined output
job-warnings =
    { $count ->
        [one] Messages from the program in { $count } task
       *[other] Messages from the program in { $count } tasks
    }
job-warnings-what = The program printed these messages while it ran. They come from the volunteers, and nobody has verified them.
job-preview-none = This kind of result can’t be shown here. Download it.
job-preview-image = The result as an image
job-preview-loading = Reading the result…
job-preview-cut = Only the beginning is shown. Download the result for the rest.
job-chart = Highest values: { $column }
job-rows-label = Rows of the result
job-rows-search =
    { $count ->
        [one] Search { $count } row
       *[other] Search { $count } rows
    }
job-rows-column = Column { $number }
job-rows-none = No rows found.
job-rows-shown = Rows { $from } to { $to } of { $found }
job-rows-first = Back to the first rows
job-rows-next = Next rows
job-files-shown = Files { $from } to { $to } of { $count }
job-files-previous = Previous files
job-files-next = Next files
job-files-save = Download { $name }
job-files-input = from
job-files-printed = The zip also contains what the program printed.
job-files-no-preview = No preview

## Key

job-key = Your key
job-key-save-now = Save your key file.
job-key-why = You need your key to open this job anywhere else.
job-key-save = Save the key file
job-key-saved = Saved. With this file you can open your jobs in any browser.
job-key-safe = I’ve saved it

## What was checked

job-checked = Checked in your browser
job-checked-signatures =
    { $count ->
        [one] Signatures and ledger checked: { $good } of { $count } task.
       *[other] Signatures and ledger checked: { $good } of { $count } tasks.
    }
job-checked-only-signatures =
    { $count ->
        [one] Only signatures and the ledger were checked, for { $good } of { $count } task. That doesn’t show that the result is correct.
       *[other] Only signatures and the ledger were checked, for { $good } of { $count } tasks. That doesn’t show that the result is correct.
    }
job-checked-no-result = No task has produced a result.
job-checked-sampling = The signatures and the ledger are in order. Your browser is now recomputing a sample.
job-checked-nothing = Your browser checks every result as it arrives.
job-checked-what = What was checked
job-checked-votes =
    { $agree ->
        [one] { $agree } signed result counts, at least { $least } for each task. Different volunteers’ keys: { $keys }.
       *[other] { $agree } signed results agree, at least { $least } for each task. Different volunteers’ keys: { $keys }.
    }
job-checked-outvoted =
    { $count ->
        [one] { $count } other result was different and did not count.
       *[other] { $count } other results were different and did not count.
    }
job-checked-ledger = The results are recorded in the public ledger. It has { $size } entries and is signed by these storage nodes: { $names }.
job-checked-ledger-link = See the ledger
job-checked-open =
    { $count ->
        [one] { $count } finished task is still being looked up in the ledger.
       *[other] { $count } finished tasks are still being looked up in the ledger.
    }
job-checked-answers =
    { $count ->
        [one] { $count } task ended with an exit code that counts as a result for this program.
       *[other] { $count } tasks ended with an exit code that counts as a result for this program.
    }
job-checked-not-good =
    { $count ->
        [one] { $count } task failed in the same way on several computers.
       *[other] { $count } tasks failed in the same way on several computers.
    }
job-checked-failed =
    { $count ->
        [one] { $count } task has no result on which volunteers agree.
       *[other] { $count } tasks have no result on which volunteers agree.
    }
job-checked-one-network =
    { $count ->
        [one] { $count } task had two volunteers on the same network (reported by the server).
       *[other] { $count } tasks had two volunteers on the same network (reported by the server).
    }
job-checked-unproven =
    { $count ->
        [one] { $count } task was decided by new volunteers (reported by the server).
       *[other] { $count } tasks were decided by new volunteers (reported by the server).
    }
job-checked-here = The final result is put together in this browser, not on the server.
job-checked-not = This doesn’t prove that the answer is correct, or that different keys are different people.
job-broken = Not verified: a check failed
job-broken-what = This server sent something that was not signed, or that is not in the ledger. Don’t trust anything about this job. Tell the operator{ $who }, and save these details:

## Proof

job-proof-save = Save the proof
job-proof-what = A small file that lets others check offline what the volunteers agreed on.
job-proof-making = Fetching and checking the proof…
job-proof-saved = Checked and saved. Drop it on the Ledger page, or check it on the command line.
job-proof-save-policy = Save the list of signers
job-proof-policy = People who have never seen this ledger also need this file to check the proof. It lists whose signatures count.
job-proof-lines = To check the proof, put both files in one folder and run:
job-proof-original = Use the file from “Text” or “Combined output”. The CSV and Excel files are converted, so they don’t match.
job-proof-result = To check that a file matches the result shown here, run:

## Failed tasks

job-failures =
    { $count ->
        [one] { $failed } of { $count } task failed
       *[other] { $failed } of { $count } tasks failed
    }
job-failures-tasks =
    { $count ->
        [one] { $count } task:
       *[other] { $count } tasks:
    }
job-failures-first = Open task { $task }
job-failures-words = Message from the program (not verified):

## Actions

job-acts = Actions
job-share = Share
job-share-close = Close
job-share-link = Link to the result
job-share-make = Create a link
job-share-end = Revoke the link…
job-share-end-question = Revoke this link?
job-share-end-effect = It stops working for everybody who has it. A new link will have a different address.
job-share-end-yes = Revoke the link
job-share-end-no = Keep the link
job-share-days = Days valid (optional)
job-share-days-kept = Leave this empty to keep the present end date.
job-share-limit = Set
job-share-until = Until { $time }.
job-share-no-end = No time limit.
job-share-outputs = Readers of the result also get the output of every single task, which can reveal much more.
job-share-outputs-begin = The outputs begin with:
job-share-computed-here = Others can’t see this result, because part of it was computed only in this browser. They will see one once volunteers have finished all tasks. Until then, download the result and send the file.
job-share-wrong = Others can’t see this result, because it is known to be wrong.
job-share-unfinished = Others can’t see a whole result yet. Tasks with a result on the server: { $done } of { $count }.
job-audience-expired = This job’s data has expired. The data listed below can be read only while a copy remains, for example for another job.
job-audience-private-files = Visitors may need your added files to build the result, and these are still private. Until you make the inputs public below, no project lists this result as published.
job-notify = Notify me when it ends
job-notify-here = You can finish the job in your browser: choose “Compute it here”.
job-notify-stop = Stop notifications
job-notify-on = While this page is open, you are notified when the job ends or waits for ten minutes.
job-notify-refused = This browser does not allow notifications here. Check its settings for this site. They need https, and most phones cannot show them.
job-duplicate = Change and post again
job-next-stage = Use the result in a new job
job-priority = Priority
job-priority-low = Low
job-priority-normal = Normal
job-priority-high = High
job-priority-what = Only among your own jobs.
job-cancel = Cancel the job…
job-cancel-question = Cancel this job?
job-cancel-kept = No new tasks will start. You keep the results so far.
job-cancel-yes = Cancel the job
job-cancel-no = Keep running
job-delete = Delete the job…
job-delete-question = Delete this job permanently?
job-delete-what = The job stops. Its data, files, results, title and link are deleted on all servers, along with those of its reruns.
job-delete-kept = The public ledger keeps the job’s program, arguments and hashes. Later stages keep their copy of its result.
job-delete-yes = Delete the job
job-delete-no = Keep the job
job-deleting = Deleting the job
job-deleting-what = Some servers still have its data. The deletion continues if you leave this page.
job-deleted = The job is deleted
job-deleted-what = All servers have deleted its data.
job-deleted-shared = Data that another job or data set also needs is kept until you delete that too.
job-deleted-back = Go to the jobs
job-shown = Public page and project
job-saved = Saved.
job-shown-title = Title
job-shown-needs-title = A public job needs a title.
job-shown-save = Save
job-shown-saving = Saving…

## Jobs of others

job-other-key = This job belongs to somebody else
job-other-key-what = Only its owner can see its result. The public ledger shows what happened to the job.
job-other-key-ledger = See it in the ledger
job-own-key = Is this your job?
job-link-ended = This link doesn’t work
job-link-ended-what = The person who posted the job may have revoked the link, or it may have expired. Ask them for a new one.

## Tasks and results of volunteers

job-all-tasks =
    { $count ->
        [one] { $count } task
       *[other] All { $count } tasks
    }
job-task = Task
job-task-state = State
job-task-seats = Results
job-task-outcome = How it ended
job-task-waiting = waiting
job-task-running = running
job-task-since = running since { $at }
job-task-recording = being recorded
job-task-done = done
job-task-failed = failed
job-task-time = after about { $time } on a typical core
job-task-agree = { $agree } of { $voted } agree
job-task-voted = { $count } of { $chosen } received
job-task-details = Task { $task } · { $state }
job-tasks-loading = Loading the tasks…
job-tasks-none = No tasks found.
job-tasks-failed-only = Failed tasks only
job-tasks-first = Back to the first tasks
job-tasks-next = Next tasks
job-seat = Round · volunteer
job-seat-verdict = Verdict
job-seat-agrees = agrees
job-seat-outvoted = outvoted
job-seat-secret = sent a result
job-seat-computing = no result sent
job-seat-test = an extra check
job-dispute-void = This result was accepted at first, then found to be wrong. The server ran the task itself, and the task was decided again.
job-dispute-referee = The server ran the task itself:
job-seat-seconds = { $seconds } s
job-diff = Where the outputs differ
job-diff-first =
    { $count ->
        [one] { $count } byte differs: byte { $offset }, counting from 0.
       *[other] { $count } bytes differ. The first one is byte { $offset }, counting from 0.
    }
job-diff-offset = Byte
job-log-of = Program messages from { $node }
job-log-unverified = The messages below come from the volunteers, and nobody has verified them.
job-dissent =
    { $count ->
        [one] { $count } different result did not count
       *[other] { $count } different results did not count
    }
job-dissent-what = These volunteers signed a different result than the majority. Identical results have identical hashes. Open a task to compare them.
job-dissent-who = Who
job-dissent-said = Their result
job-dissent-accepted = Accepted result
job-dissent-nobody = no majority
job-dissent-more = { $listed } of { $count } are shown.

## Details

job-details = Details
job-program = Program
job-program-withdrawn = This version of the program was withdrawn: { $reason }
job-program-newer = The program has a newer version: { $version }
job-args = Arguments
job-data = Data
job-tasks = Tasks
job-trust = Volunteers per task
job-policy = Choice of volunteers
job-policy-balanced = balanced
job-policy-random = at random
job-policy-fast = the fastest, with less protection against cheating
job-policy-proven = only proven volunteers
job-policy-diverse = as different as possible
job-policy-pool = only members of { $name }
job-posted-at = Posted
job-ended-at = Ended
job-kept-until = Results kept until
job-line = Command line
job-id = Job ID
job-invite-devices = Let other devices help
job-invite-new-address = That is a new address, at which this browser has no key. Save your key file here first. Then open the link that the server prints, and load the file there.
job-invite-alone = Trying it alone? Restart the server with this option, and the job continues:
job-here = Compute it here
job-here-what = Your browser computes the tasks that are missing, in doubt or wrong. Nobody votes on these results.
job-here-progress = Computing here: { $done } of { $count }
job-here-done = Computed in this browser
job-result-unvoted-what =
    { $count ->
        [one] { $count } task was computed only in this browser. Nobody checked it, and it is not in the ledger. Download the result: this page does not keep it. Computing here does not cancel the job.
       *[other] { $count } tasks were computed only in this browser. Nobody checked them, and they are not in the ledger. Download the result: this page does not keep it. Computing here does not cancel the job.
    }
job-result-csv = CSV
job-result-json = JSON
job-result-xlsx = Excel
job-result-xlsx-making = Making the spreadsheet…
job-function = Function
job-chart-draw = Draw a chart
job-chart-by = { $value } by { $x }
job-chart-by-two = { $value } by { $x } (across) and { $y }
job-chart-mean = Where several rows fall on the same point, the chart shows their mean.
job-chart-thinned = There are too many rows to draw each one, so the line connects the lowest and highest values among neighbouring rows.
job-chart-cut = There are too many rows for the chart. Use the search to select some.
job-chart-change = Change the chart
job-chart-save = Save the chart (SVG)
job-chart-kind = Type
job-chart-bars = Bars
job-chart-lines = Lines
job-chart-heat = Heat map
job-chart-value = Values
job-chart-x = Group by
job-chart-y = Then by
job-chart-none = None
job-result-incomplete-so-far = Incomplete: the results so far

## The verdict, its remedies, and the sample

job-verdict = { $headline }.
job-verdict-differs =
    { $count ->
        [one] { $count } result differs from what was computed here.
       *[other] { $count } results differ from what was computed here.
    }
job-verdict-liars =
    { $count ->
        [one] { $count } result was signed only by volunteers who were caught cheating or contradicted by the server’s own run.
       *[other] { $count } results were signed only by volunteers who were caught cheating or contradicted by the server’s own run.
    }
job-verdict-disproved =
    { $count ->
        [one] { $count } result differs from what the job’s owner or the server has computed.
       *[other] { $count } results differ from what the job’s owner or the server has computed.
    }
job-verdict-void =
    { $count ->
        [one] { $count } wrong result has not been replaced yet.
       *[other] { $count } wrong results have not been replaced yet.
    }
job-verdict-contested =
    { $count ->
        [one] { $count } result is contradicted or without a trusted majority.
       *[other] { $count } results are contradicted or without a trusted majority.
    }
job-verdict-computed =
    { $count ->
        [one] { $count } task was computed here, without a vote.
       *[other] { $count } tasks were computed here, without a vote.
    }
job-verdict-input-corrected = It comes from a result that has since been corrected.
job-verdict-input-wrong = It comes from an earlier result that is wrong.
job-verdict-miscompiled = A task gave another output here when its function was not compiled. That is a bug in Manyhands.
job-verdict-input-in-doubt = It comes from an earlier result that may be wrong.
job-verdict-searching = A volunteer was just caught cheating, and the server is looking for their votes.
job-verdict-round = The results are being checked again, because several volunteers were caught cheating.
job-verdict-other = This version does not know the server’s reason.
job-verdict-no-sample = Nothing was recomputed here.
job-verdict-no-further-sample = Nothing else was recomputed here.
job-verdict-offline = Without the coordinator, it is unknown whether a signer has been caught cheating, or whether a result or its input has since turned out to be wrong.
job-renewal-unknown = The owner of the earlier job must renew its result. Then this one can be computed again.
job-renewal-cause = The earlier result:
job-renewal-first = The first job to post again:
job-renewal-command = To renew it, its owner begins with this command:
job-renewal-standing = A standing job publishes the corrected data by itself.
job-doubt-differs = Tasks for which this browser got a different result than the volunteers: { $tasks }.
job-doubt-repairing = The affected tasks are being checked again. This page updates automatically.
job-doubt-no-volunteers = Waiting for other volunteers to check the affected tasks. This page updates automatically.
job-doubt-held = The repair is held up by a pause, a quota or a full disk. It continues automatically afterwards.
job-doubt-tell-owner = Tell the person who posted the job. Only they can ask the server to decide.
job-doubt-no-compile = Post the job again, and choose “Do not compile the function” under Advanced.
job-doubt-upheld = The server was asked to decide, and kept the volunteers’ result. Either the server or this browser is wrong. Check on another device, and tell the operator{ $who }.
job-doubt-appeal-failed = The server did not accept the request to decide. This page tries again while it is open, and on your next visit.
job-doubt-not-saved = This browser could not save the difference, and may not notice it on your next visit. Note down the tasks.
job-doubt-no-repair = The server can’t repair this: { $why }.
job-doubt-inputs = the inputs are no longer stored
job-doubt-grant = access to the job’s data has ended
job-doubt-program = the program or the selection policy was withdrawn
job-doubt-stopped = the operator{ $who } stopped the job that computed the results
job-doubt-ended = the job has ended
job-doubt-appeal-limit = this key has used up its requests for a decision in this hour
job-doubt-referee-off = it is not set up to run disputed tasks itself
job-doubt-referee-unable = it could not settle the dispute by running the task itself
job-doubt-volunteers-unable = other volunteers could not run the tasks
job-doubt-other = reload this page to see why
job-doubt-rerun = Run the affected tasks again
job-result-withheld = The result is hidden because it cannot be relied on.
job-result-changed = Nothing was downloaded, because the result or the verdict on it has just changed.
job-result-anyway = Show it anyway
job-checked-page = This page itself comes from the server. If you don’t trust the server, get the result on the command line.
job-sample = Recomputed { $done } of { $count } tasks, chosen at random, and found no difference.
job-sample-odds = If { $wrong } or more tasks were wrong, the sample would show it at least 19 times in 20. Fewer can go unnoticed.
job-sample-all =
    { $count ->
        [one] Recomputed { $count } of { $count } task and found no difference.
       *[other] Recomputed all { $count } tasks and found no difference.
    }
job-sample-differs = Tasks recomputed at random: { $done } of { $count }. This browser has found a difference, so any other task may be wrong too.
job-sample-problem = A task of the sample could not run here.
job-sample-progress = Recomputing a random sample: { $done } of { $count }
job-sample-skip = Skip the rest
job-sample-timed-out = Time ran out before the sample was finished ({ $done } of { $count }).
job-sample-skipped = You stopped the sample before it was finished ({ $done } of { $count }).
job-sample-continue = Continue recomputing
job-sample-failed-too =
    { $count ->
        [one] Recomputed { $count } task, which failed here in the same way.
       *[other] Recomputed { $count } tasks, which failed here in the same way.
    }
job-deadline = Deadline: { $time }.
