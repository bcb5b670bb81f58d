# Standing jobs: they run again for each new version of their data.

standing-jobs = Standing jobs
standing-none = You have no standing jobs.
standing-none-what = Post a job over published data first. Then the page of that data lets it run again for each new version.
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
standing-waiting = waits for new data
standing-running = running
standing-blocked = can’t run
standing-ended = ended
standing-end-runs = ended after all of its runs
standing-end-until = ended, its time is over
standing-end-cancelled = ended by its owner
standing-end-stopped = ended by an admin

## What is wrong

standing-many-tasks = The newest version needs { $found } tasks, but the limit is { $most }. Renew the standing job with a higher limit.
standing-withdrawn = Its version of the program was withdrawn. Renew it with the newest version.
standing-no-version = The data was taken down, or no version is left that it may read.
standing-may-not-read = Its owner may no longer read the data.
standing-refused = The server does not let its owner post jobs now. It goes on when that changes.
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
standing-begin-what = The server runs it for you, also while you are away. It takes the results that are there already, and computes only what is new.
standing-no-job = Use this data in a job first. Once it is posted, choose it here.
standing-job = Job to repeat
standing-days = Days
standing-days-what = At most { $most }. Then it ends.
standing-runs = Runs
standing-runs-what = At most { $most }. Then it ends.
standing-tasks = Most tasks of a run
standing-tasks-what = Empty: twice as many as the data has chunks now.
standing-publishes = Publish the results as
standing-publishes-what = A name for new data, or of data that is yours. An older standing job that publishes it stops running. Empty: publish nothing.
standing-publishes-itself = It can’t publish the data that it reads. Choose another name.
standing-begin-now = Start
standing-acting = Sending it to the server…
standing-begun = It has started. You find it here:
standing-renew = Renew…
standing-renew-what = This starts the same standing job with new limits, and ends the old one.
standing-upgrade = Use the newest version of the program
standing-renew-now = Renew
standing-cancel = End it
