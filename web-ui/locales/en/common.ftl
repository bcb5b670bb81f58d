# States, reasons, times and amounts, which several pages show.

common-copy = Copy
common-copied = Copied

## What a job is called

common-job-uploading = Uploading
common-job-running = Running
common-job-done = Done
common-job-ended = Ended
common-job-some-failed =
    { $failed ->
        [one] Done, { $failed } task failed
       *[other] Done, { $failed } tasks failed
    }
common-job-failed = Failed
common-job-cancelled = Cancelled
common-job-expired = Expired
common-job-stopped = Stopped
common-unknown = Unknown

## The verdict on a result

common-verdict-computed = Computed here
common-verdict-sampled = Agreed by volunteers and sampled here
common-verdict-agreed = Agreed by volunteers
common-verdict-in-doubt = In doubt
common-verdict-wrong = Known to be wrong
common-verdict-replaced =
    { $count ->
        [one] { $count } wrong result was replaced.
       *[other] { $count } wrong results were replaced.
    }

## Tasks of a job

common-tasks-done = { $count } done
common-tasks-doing = { $count } in progress
common-tasks-failed = { $count } failed
common-tasks-waiting = { $count } waiting
common-square-tasks = Each square is { $tasks } tasks.

## How a program ended

common-outcome-ok = OK
common-outcome-exit = stopped with exit code { $code }
common-outcome-trap = crashed
common-outcome-fuel = hit its limit of { $limit }
common-outcome-output = wrote too much output
common-outcome-memory = needed too much memory
common-outcome-undecided = did not finish

## Times

common-left-range = { $from } to { $to } s
common-left-minutes = { $from } to { $to } minutes
common-left-hours = { $from } to { $to } hours
common-left-unknown = not enough data yet

common-timeline = { $title }: { $count } in total, at most { $highest }
common-now = now

## Fuel

common-fuel-small =
    { $count ->
        [one] { $count } calculation step
       *[other] { $count } calculation steps
    }
common-fuel-medium = { $count } million calculation steps
common-fuel-large = { $count } billion calculation steps
common-job-waiting = Waiting
common-job-paused = Paused
common-tasks-not-run = { $count } not computed
common-one-machine =
    { $count ->
        [one] This server runs { $count } volunteer on its own machine. Its votes are not independent of the server.
       *[other] This server runs { $count } volunteers on its own machine. Their votes all come from that one machine, so they don’t check each other.
    }
