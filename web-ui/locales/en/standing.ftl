# Standing jobs: they run again for each new version of their data.

standing-jobs = Standing jobs
standing-none = You have no standing jobs.
standing-none-what = First post a job that uses published data. Then, on that data’s page, you can make the job run again for each new version.
standing-ended-ones = Ended
standing-reads = for each new version of
standing-gives = publishes
standing-runs-so-far =
    { $most ->
        [one] { $runs } of { $most } run
       *[other] { $runs } of { $most } runs
    }
standing-run = Newest run: version { $version }

## State

standing-recording = being recorded
standing-waiting = waiting for new data
standing-running = running
standing-blocked = can’t run
standing-ended = ended
standing-end-runs = ended after its last run
standing-end-until = ended at its time limit
standing-end-cancelled = cancelled by its owner
standing-end-stopped = stopped by the server

## What is wrong

standing-many-tasks = The newest version needs { $found } tasks, but the limit is { $most }. Renew the standing job with a higher limit.
standing-withdrawn = Its version of the program was withdrawn. Renew the standing job with the newest version.
standing-no-version = The data was taken down, or there is no version left that this job may read.
standing-may-not-read = The job’s owner no longer has access to the data.
standing-refused = Its owner is not allowed to post jobs at the moment. The standing job continues when that changes.
standing-failed =
    { $count ->
        [one] { $count } task of the newest run failed, so nothing was published.
       *[other] { $count } tasks of the newest run failed, so nothing was published.
    }
standing-run-unfinished = The newest run ran out of time, or was cancelled or stopped.
standing-no-outputs = All results of the newest run are empty, so nothing was published.
standing-not-published = Its results could not be published.

## Beginning, renewing and ending

standing-begin = Run a job again for each new version
standing-begin-what = The server runs it for you, even when you are offline. It reuses existing results and computes only what is new.
standing-no-job = Use this data in a job first. Once the job is posted, choose it here.
standing-job = Job to repeat
standing-days = Days
standing-days-what = At most { $most }. The standing job ends after this many days.
standing-runs = Runs
standing-runs-what = At most { $most }. The standing job ends after this many runs.
standing-tasks = Maximum tasks per run
standing-tasks-what = Leave empty for twice the number of chunks that the data has now.
standing-publishes = Publish the results as
standing-publishes-what = Enter a new name, or the name of data that you own. Any older standing job that publishes under this name stops running. Leave empty to publish nothing.
standing-publishes-itself = A standing job can’t publish the data that it reads. Choose another name.
standing-begin-now = Start
standing-acting = Sending it to the server…
standing-begun = The standing job has started. You can find it here:
standing-renew = Renew…
standing-renew-what = This starts the same standing job with new limits, and ends the old one.
standing-upgrade = Use the newest version of the program
standing-renew-now = Renew
standing-cancel = End the standing job…
standing-cancel-question = End this standing job?
standing-cancel-effect = It no longer runs for new versions, and publishes nothing more. What it has published stays.
standing-cancel-yes = End the standing job
standing-cancel-no = Keep it
