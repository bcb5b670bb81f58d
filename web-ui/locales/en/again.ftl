# Running tasks of a job again, and what others need for that.

again-heading = Run again
again-parent = This job reruns tasks of another job. Its results count towards that job:
again-jobs = These jobs rerun tasks of this job. Their results are included here.
again-done =
    { $count ->
        [one] { $accepted } of { $count } task done
       *[other] { $accepted } of { $count } tasks done
    }
again-running = The failed tasks are running again.
again-failed =
    { $count ->
        [one] { $count } task has no result. You can rerun just this task.
       *[other] { $count } tasks have no result. You can rerun just these tasks.
    }
again-memory = Memory, for example 256MiB
again-output = Output, for example 16MiB
again-wall = Time in seconds
again-fuel = Calculation steps (instructions), for example 2e9
again-lack-memory =
    { $count ->
        [one] { $count } task needed more than { $limit }, so this limit is now higher for the rerun.
       *[other] { $count } tasks needed more than { $limit }, so this limit is now higher for the rerun.
    }
again-lack-output =
    { $count ->
        [one] { $count } task wrote more than { $limit }, so this limit is now higher for the rerun.
       *[other] { $count } tasks wrote more than { $limit }, so this limit is now higher for the rerun.
    }
again-lack-wall =
    { $count ->
        [one] Too many volunteers could not finish { $count } task. It probably takes longer than { $limit } s, so this limit is now higher for the rerun.
       *[other] Too many volunteers could not finish { $count } tasks. They probably take longer than { $limit } s, so this limit is now higher for the rerun.
    }
again-lack-fuel =
    { $count ->
        [one] { $count } task reached its limit of { $limit }, so this limit is now higher for the rerun.
       *[other] { $count } tasks reached their limit of { $limit }, so this limit is now higher for the rerun.
    }
again-excludes = Volunteers who offer less memory or time than this won’t get these tasks.
again-highest = The tasks need more than the server allows. Use “Change and post again” under Actions, with smaller tasks.
again-lack-other =
    { $count ->
        [one] { $count } task failed for another reason. Changing the limits won’t help.
       *[other] { $count } tasks failed for other reasons. Changing the limits won’t help.
    }
again-useless = Changing the limits won’t help: the same program would fail in the same way. To change its arguments or data, use “Change and post again” under Actions.
again-anyway = Run them again anyway
again-post = Run the failed tasks again
again-posting = Posting…

## The task of a volunteer's receipt

receipt-heading = Your browser computed task { $task }
receipt-accepted = Your result counted
receipt-outvoted = Your result was not accepted
receipt-late = Your result was no longer needed
receipt-verify = Verify these votes on the ledger

## Running a task oneself

reuse-heading = Check it yourself
reuse-heading-copy = Check it yourself, or make a copy
reuse-run-what = Your browser downloads the program and the input of one task, computes it, and compares its output with the one that the volunteers voted for.
reuse-task = Task number, from 0 to { $last }
reuse-run = Run this task myself
reuse-stop = Stop the task
reuse-running = Computing in this browser…
reuse-same = Task { $task } gives the same result in this browser.
reuse-differs = Task { $task } gives a different result in this browser. The job does not count as verified until that is resolved: see the top of this page.
reuse-no-vote = Task { $task } has no accepted result to compare with.
reuse-here = This browser
reuse-voted = The volunteers
reuse-printed = Its output begins with:

## Copies

reuse-copy = Make a copy
reuse-copy-what = You can also copy this job. The copy is a new job of your own with the same program, data and settings. It replaces any job that you have begun in the form. The form runs the program in this browser to measure its tasks. Nothing is posted yet.
reuse-copying = Fetching the job’s files…

## Sharing the inputs

inputs-heading = Share the inputs
inputs-heading-what = so that others can check and copy this job
inputs-visible = If you share the inputs, readers can download:
inputs-data = the input of every task, with any file names and parameters ({ $size })
inputs-common = your function or common file
inputs-more-files =
    { $count ->
        [one] { $count } more file
       *[other] { $count } more files
    }
inputs-result = the job’s title, the program’s arguments, the output of every task, and the result
inputs-source = The shared data that this job reads keeps its own readers.
inputs-kept = You can stop sharing later, but readers keep what they have downloaded.
inputs-readers = Who else may read all this?
inputs-nobody = Nobody else
inputs-link = People with a separate link
inputs-everybody = Everybody
inputs-needs-public = To share the inputs with everybody, first make the result public.
inputs-address = Link to the inputs
