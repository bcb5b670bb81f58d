# Home: why to take part, and what this browser computes.

home-title = Volunteer
home-heading = Some jobs are too big for one computer. Yours can help.
home-lead = People post jobs here. Your browser works on small parts while this page is open.
home-safety = Jobs can’t see your files and stop when you close this page. No account, nothing to install.
home-name-section = Name
home-name-optional = optional

## Buttons

home-buttons = Computing controls
home-start = Start computing
home-continue = Continue
home-take-over = Continue here instead
home-pause = Pause
home-stop = Stop
home-at-once = Pause and Stop take effect immediately.
home-finish = Finish these tasks, then stop

## The job that is drawn

home-loading = Looking for a job to show…
home-no-job = No public job is running right now.
home-no-job-start = Press Start to help with the next one. Unless you have limited it, your browser also works on private jobs.
home-done =
    { $count ->
        [one] { $done } of { $count } part done
       *[other] { $done } of { $count } parts done
    }
home-ended = Ended { $time }.
home-parts-waiting = Waiting
home-parts-running = In progress
home-own-parts = Your latest parts
home-thanks =
    { $kind ->
        [drawn] Done: you drew
        [computed] Done: you computed
       *[open] You computed
    } { $count ->
        [one] { $count } part
       *[other] { $count } parts
    } of “{ $title }”. Thank you!
home-unverified = Shown as sent by the server.
home-check = Check it in your browser

## Other public jobs

home-other-jobs = Also running now
home-finished-jobs = Recently finished
home-all-jobs = All public jobs
home-percent = { $percent }% done
home-helpers =
    { $count ->
        [one] { $count } volunteer
       *[other] { $count } volunteers
    }

## Numbers of the server

home-numbers = This server in the last 24 hours
home-numbers-here =
    { $count ->
        [one] volunteer is here now
       *[other] volunteers are here now
    }
home-numbers-helped =
    { $count ->
        [one] volunteer helped in the last 24 hours
       *[other] volunteers helped in the last 24 hours
    }
home-numbers-results =
    { $count ->
        [one] result verified in the last 24 hours
       *[other] results verified in the last 24 hours
    }
home-numbers-jobs =
    { $count ->
        [one] job finished in the last 24 hours
       *[other] jobs finished in the last 24 hours
    }
home-numbers-hours = Verified results per hour
home-numbers-day-ago = 24 hours ago

## How it works

home-how = How it works
home-how-cut = A big job is split into tasks
home-how-cut-what = Most take only seconds. Large tasks can take hours.
home-how-agree = Several people compute each task
home-how-agree-what = A result counts only when most of them agree. One faulty computer changes nothing.
home-how-join = The parts become one result
home-how-join-what = This happens on the computer of the person who posted the job.
home-invite = Is your own job too big?
home-invite-what = Choose a program or write a short function, and add your data. Volunteers do the rest.
home-invite-link = Post a job

## What runs now

home-now = Running now
home-job = Job { $job }
home-uploaded-tool = Uploaded tool { $id }
home-for = For { $by }
home-computing =
    { $count ->
        [one] Working on { $count } task
       *[other] Working on { $count } tasks
    }
home-elsewhere = Another tab is computing. This page shows its progress.
home-no-socket = The server responds, but the connection for tasks (a WebSocket) does not open. If your browser warned about this site’s certificate, an iPhone or iPad may refuse that connection: use another device, or ask the operator{ $who } for a trusted certificate. Otherwise a proxy or firewall is probably blocking it: try another network.
home-retry-now = Try now
home-notice = Message:

## Why nothing runs

home-reason-never-started = Not running. Press Start to begin.
home-reason-stopped = Stopped. You are disconnected.
home-reason-starting = Connecting…
home-reason-joining = Looking for work…
home-reason-reloaded = Computing stopped when this page was reloaded. Press Start to continue.
home-reason-other-tab = Another tab is already computing. Continue here instead?
home-reason-no-work = No work right now. New tasks start automatically.
home-reason-own-jobs = The only open jobs are your own, and other people must compute those.
home-reason-seat-rules = You’ve done your share of the open tasks. Others now have to confirm the results. New tasks start automatically.
home-reason-backoff =
    { $seconds ->
        [one] New work in { $seconds } second.
       *[other] New work in { $seconds } seconds.
    }
home-reason-draining = The server is shutting down and has no new work.
home-reason-fetching = Preparing the next task
home-downloading = Downloading: { $done } of { $total }
home-compiling = Compiling a program: { $seconds } s so far
home-preloaded = Ready to run { $programs }
home-reason-finishing = Finishing the current tasks, then stopping
home-reason-distributing = Paused while your own job is open in this browser.
home-reason-frozen = Your browser suspended this page for { $seconds } s, so its tasks went to others. To prevent this, keep the tab visible, or set your browser to keep this site active.
home-reason-offline =
    { $seconds ->
        [one] Can’t reach the server. Trying again in { $seconds } second. Keep this page open to deliver your results.
       *[other] Can’t reach the server. Trying again in { $seconds } seconds. Keep this page open to deliver your results.
    }
home-reason-full = The server is full. Trying again in { $seconds } s.
home-reason-crowded = Too many volunteers from your network are connected. Trying again in { $seconds } s.
home-reason-extension = Something in your browser blocked a file of this site, often an ad blocker. Allow scripts and WebAssembly for this site, then reload the page.
home-reason-unsupported = Your browser lacks a required feature: { $feature }. Current versions of Chrome, Edge, Firefox and Safari have it.
home-reason-key-unreadable = Your browser cannot read the storage that holds your volunteer key. The key was not changed or replaced. Restart the browser and press Start again, or load the key file.
home-reason-insecure = This page can compute only at an https:// address. Ask the person who sent you the link for one. If this is your own server, start it with this command:
home-reason-banned = You are blocked on this server. Contact its operator{ $who }.
home-reason-outdated = There is a new version. Reload this page.
home-reason-taken-over = This key is in use somewhere else. To compute on two devices, give each its own key and link them on My page.
home-reason-invalid-votes = Disconnected: the server received three invalid results from this browser.
home-reason-refused = The server does not accept this key.
home-reason-false-ledger = This server is not the one it claims to be. Computing has stopped.
home-reason-paused = Paused. Press Continue to resume.
home-reason-battery = Paused: this device is on battery.
home-reason-pressure = Paused: your computer is busy.
home-reason-hours = Paused: outside the hours you chose.
home-reason-data-cap = Paused: today’s data limit has been reached.
home-reason-hidden = Paused: phones and tablets compute only while this page is on the screen.

## Limits

home-limits = Limits
home-limits-now =
    { $cores ->
        [one] { $slots } core
       *[other] { $slots } of { $cores } cores
    }, up to { $mib } MiB each, { $battery ->
        [yes] also on battery
       *[no] not on battery
    }
home-mib = { $mib } MiB
home-cores = Cores
home-cores-of = Your browser reports { $cores }.
home-memory = Memory limit per task
home-large-tasks = Take large tasks: they can run for hours, download 1 GiB per job, and use 2.5 GiB of disk space
home-data-cap = Daily data limit
home-no-limit = No limit
home-on-battery = Also on battery
home-yields = Pause when my computer is busy
home-at-hours = Only at certain times
home-hours-from = From
home-hours-to = to
home-limits-restart = Changing cores, memory or the kinds of jobs restarts computing. Running tasks go to others.
home-consent-what = Uses only the cores, memory and data that you allow.
home-consent-whom = Runs jobs from this site in a sealed sandbox that can’t reach your files or the internet.
home-consent-stop = Stops within a second when you press Stop or close the page. Never starts on its own.

## Results since Start

home-session = Since Start, for all jobs
home-session-over = From Start to Stop, for all jobs
home-verified = verified: others got the same result
home-pending = waiting for others to confirm
home-pending-over = were still waiting when you stopped
home-rejected = rejected: most others got a different result
home-minutes = Your verified results per minute
home-half-hour-ago = 30 minutes ago
home-guest-time =
    { $unit ->
        [hours] Computing time: { $count } h, all cores together.
        [minutes] Computing time: { $count } min, all cores together.
       *[seconds] Computing time: { $count } s, all cores together.
    }
home-traffic = { $down } received, { $up } sent.
home-traffic-was = { $down } were received, { $up } sent.
home-unable-memory = A task was skipped: not enough memory.
home-unable-wall = A task was stopped: it took longer than its job allows.
home-unable-frozen = Tasks went to others because your browser suspended this page.
home-unable-stopped = Tasks went to others because you paused or stopped.
home-unable-fetch = A task was skipped: its program or data could not be downloaded.
home-unable-engine = A task was skipped: your browser cannot run its program.
home-unable-capability = A task was skipped: it needs more memory, data or time than you allow.
home-unable-output = The server requested a result but did not receive it.

## Whom you helped

home-helped = Jobs you helped
home-helped-job = Job
home-helped-results = This device’s results

## Record and name

home-record = This device’s record
home-record-votes =
    { $accepted ->
        [one] { $accepted } result accepted, { $outvoted } rejected.
       *[other] { $accepted } results accepted, { $outvoted } rejected.
    }
home-record-rests = One of your results was invalid or proven wrong. You get no new tasks until { $until }. Next time the wait doubles.
home-record-quota =
    { $why ->
        [wrong] After a wrong result you get
        [unable] After tasks that could not run here you get
       *[new] New volunteers get
    } only a few tasks at a time, currently { $quota }. The number grows with your accepted results.
home-record-banned = You are banned. Reason: { $reason }
home-record-banned-until = You are banned until { $until }. Reason: { $reason }
home-name = Your name
home-name-none = Public jobs count you anonymously.
home-name-is = Public jobs list you as “{ $name }”.
home-name-change = Change the name
home-name-save = Show this name
home-name-sending = Saving…
home-name-saved = Saved.
home-name-refused = The server did not accept this.
home-name-not-sent = The server is not responding. Try again later.
home-name-what = Anyone can see it on the pages of jobs you helped with. Leave it empty to remove it.

## Key

home-key = Your volunteer key
home-key-what = Your name, team and credit belong to this key. It is created when you first press Start. Jobs that you post have a key of their own.
home-key-name = Public key
home-key-pool = To join the private group { $pool }, press Start once. Then ask the operator{ $who } to run this command:
home-key-unusable = Your browser can’t use your volunteer key.

## Without a browser

home-server = Lend a server
home-server-how = Run this command on a machine without a screen. Ctrl-C stops it.
home-only-public = Help only jobs in the public list
home-consent-screen = Keeps the screen on while this page is visible and computing.
home-battery-this-time = Compute on battery this time
home-reason-missing =
    { $count ->
        [one] This job continues when one more person joins.
       *[other] This job continues when { $count } more people join.
    }
home-pass-on = Share this link
home-name-invalid = This name isn’t allowed. Use up to 24 letters, digits, spaces and - _ . ' · with a letter or digit at both ends. A full stop may follow the last one.
home-name-waits = This will be saved when you press Start.
home-to-me = My page: receipts, team and devices

## Projects

home-projects = Projects
home-projects-working = Projects that need help
home-projects-all = All projects
home-project-only = You help only this project:
home-project-first = You help this project first:
home-project-leave = Help all jobs instead
home-project-switch = Switch to this project
