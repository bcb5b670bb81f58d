# The page for admins.

admin-heading = Admin
admin-lead = Manage this server: its health, submitters, jobs, volunteers and storage.
admin-token = Token
admin-token-where = The first token is in the file admin.token in the server’s data folder.
admin-token-kept = This page keeps your token only in memory. Reloading or leaving the page signs you out.
admin-token-file = Open a token file
admin-sign-in = Sign in
admin-sign-out = Sign out
admin-insecure = This connection is not encrypted, so others could read your token. Open this page over https, or on the server’s own machine.
admin-unreachable = The server is not responding.
admin-wrong-token = This token is not valid here, or it lacks the admin scope.
admin-refused = That did not work.
admin-done = Done: { $action }.
admin-no = Back
admin-previous = Previous page
admin-next = Next page
admin-overview = Overview
admin-keys = Submitters
admin-jobs = Jobs
admin-volunteers = Volunteers
admin-storage = Storage nodes
admin-tokens = Tokens
admin-deletion = Deletion
admin-audit = Audit log
admin-health = Health
admin-healthy = The database, disks and storage nodes are working.
admin-doctor = To check clocks and the TLS certificate, and to get advice, run
admin-no-database = The database is not accepting writes.
admin-no-blob-store = The blob store is not working.
admin-disk-full = A disk has only its reserved space left, so uploads are refused. Delete data or add space:
admin-damaged =
    { $count ->
        [one] { $count } blob is damaged and not repaired yet.
       *[other] { $count } blobs are damaged and not repaired yet.
    }
admin-no-referee = The server can’t settle disputes because a key is missing. Cheating volunteers can outvote honest ones.
admin-referee-behind =
    { $count ->
        [one] The server can’t settle the disputes of { $count } job fast enough. Many volunteers may be cheating. Consider restricting who may join.
       *[other] The server can’t settle the disputes of { $count } jobs fast enough. Many volunteers may be cheating. Consider restricting who may join.
    }
admin-no-quorum = Too few storage nodes are working. No job can finish.
admin-node-away = The storage node { $name } is unavailable.
admin-certificate-ended = The TLS certificate has expired.
admin-disk = Disk: { $used } of { $size } used. { $reserve } is reserved.
admin-history = History
admin-hour = Last hour
admin-day = Last day
admin-now = now
admin-chart = { $title }: at most { $highest }, and { $last } now
admin-chart-volunteers = Volunteers connected
admin-chart-results = Results per minute
admin-chart-tasks = Tasks waiting or running
admin-chart-disk = Used disk space
admin-requests = Requests to post jobs
admin-no-requests = Nobody is waiting for approval.
admin-request-note = Their message (not verified)
admin-when = When
admin-actions = Actions
admin-approve = Approve
admin-decline = Decline
admin-approve-key = Approve a key
admin-approve-effect = Its owner can then post jobs and publish data.
admin-approve-for = Approve for a time
admin-approve-days = Days from now
admin-approve-for-effect = Its owner can post jobs and publish data until these days are over. Jobs that are running by then continue.
admin-approved-until = approved until { $time }
admin-remove-limit = Remove the time limit
admin-approval-expired = approval expired on { $time }
admin-use = Usage and quotas
admin-key = Key
admin-key-note = Owner of the key (leave empty to keep the present name)
admin-no-keys = No key has been approved or has posted anything.
admin-stored = Stored
admin-waiting-tasks = Waiting tasks
admin-fuel = Calculation steps per day
admin-no-limit = no limit
admin-at-most = at most { $most }
admin-approved = approved
admin-not-approved = not approved
admin-quota = Set quota
admin-quota-effect = Enter a number such as 10GiB, 100000 or 5e14, “none” for no limit, or “default” for the server’s default. An empty field leaves that quota unchanged. Nothing is deleted if the key is already over its quota.
admin-no-quota = Enter at least one quota.
admin-wrong-quota = “{ $text }” is not a valid value for its quota.
admin-revoke = Revoke
admin-revoke-key-effect = This key loses its approval and can no longer post, unless the server allows anyone to post from its own machine. Its running jobs continue, and it can still read, share and delete its data. If it was stolen, choose “Revoke as stolen” instead.
admin-stop-jobs = Stop jobs
admin-stop-jobs-effect = This permanently stops all running jobs, standing jobs and open questions of this key. The jobs have { $count } waiting tasks. Their results so far are kept.
admin-delete = Delete
admin-delete-effect = The data is deleted from this server and all storage nodes, and cannot be recovered. Ledger entries are kept.
admin-delete-key-effect = This deletes all jobs, published data, projects, uploads and private sums of this key: { $bytes }. Jobs with { $count } waiting tasks are stopped.
admin-delete-job-effect = This stops the job and deletes its input, results and title, and those of its reruns.
admin-delete-source-effect = This deletes all versions up to { $version } of this data, published by { $owner }. { $jobs } jobs have used it; any that are still running are stopped.
admin-all = All
admin-job = Job
admin-find-job = Title, program, job ID or owner’s key (not name)
admin-no-jobs = No jobs found.
admin-owner = Owner
admin-owner-noted = { $note } ({ $key })
admin-owner-claimed = “{ $by }”, not verified ({ $key })
admin-job-settings = Volunteers per task: { $trust }. Time limit per task: { $seconds } s.
admin-job-page = Open its public page
admin-state = State
admin-progress = Progress
admin-tasks-done =
    { $count ->
        [one] { $done } of { $count } task
       *[other] { $done } of { $count } tasks
    }
admin-job-facts = This job was posted by { $owner } and has finished { $progress }.
admin-deleted = Its data has been deleted.
admin-pause = Pause
admin-resume = Resume
admin-stop = Stop
admin-stop-effect = The job stops permanently. Its results so far are kept.
admin-hide = Hide
admin-hidden = Hidden (untick to show it again)
admin-now-hidden = It is now hidden.
admin-now-shown = It is no longer hidden.
admin-hide-job-effect = A hidden job is not shown in public, even if its owner makes it public again. It keeps running, and any link that its owner has shared still works.
admin-hide-name-effect = No page will show this name, or any name that this volunteer chooses later.
admin-volunteer = Volunteer
admin-no-volunteers = No volunteers found.
admin-once-banned = Ever banned or contradicted
admin-accepted = Accepted
admin-outvoted = Outvoted
admin-banned = Banned
admin-banned-until = Banned until { $time }
admin-offline = Last seen { $time }
admin-on-battery = Paused, on battery
admin-idle = Connected
admin-computing = Computing
admin-proven = proven
admin-ban = Ban
admin-unban = Lift the ban
admin-unban-effect = The volunteer may connect again once its owner restarts it. This server’s own volunteers return by themselves within a minute. Discarded votes stay discarded, but its results that were declared void may be accepted if they are signed again.
admin-unbanned = Unbanned { $time }
admin-refuted =
    { $count ->
        [one] Contradicted by the server’s own run. Its votes don’t count for { $count } submitter.
       *[other] Contradicted by the server’s own run. Its votes don’t count for { $count } submitters.
    }
admin-overrule = Count its votes again
admin-overrule-effect = Do this only if the server’s own run was wrong. The volunteer’s votes count again, and results that were declared void may be accepted if they are signed again.
admin-ban-reason = Reason (stays on the public ledger)
admin-days = Days (leave empty for no limit)
admin-ban-effect = This volunteer is disconnected and can’t reconnect. Its running tasks ({ $count }) go to other volunteers, and its votes in undecided tasks no longer count.
admin-ban-doubt = It has cheated: discard its earlier votes too, and have those results checked again. Lifting the ban does not undo this.
admin-trust = Trust
admin-distrust = Stop trusting
admin-trusted-until = trusted until { $time }
admin-room-connected = Connected now: { $count }
admin-room-trust = Trust this room
admin-room-count =
    { $count ->
        [one] { $count } volunteer
       *[other] { $count } volunteers
    }
admin-room-effect = The ticked volunteers count as proven for these hours, so jobs finish sooner. If they lie together, wrong results can be accepted. Untick any that you do not know.
admin-room-hours = Hours (0 ends temporary trust)
admin-room-invalid = Enter a whole number of hours up to { $most }, and tick at least one volunteer.
admin-room-trusted =
    { $count ->
        [one] { $count } volunteer is trusted until { $time }.
       *[other] { $count } volunteers are trusted until { $time }.
    }
admin-room-banned = Banned volunteers were skipped.
admin-room-ended = The temporary trust in these volunteers has ended.
admin-trust-effect = A trusted volunteer counts as proven without having earned that status. If all volunteers of a job are trusted, they are not drawn at random. Trust only machines that you know.
admin-storage-node = Storage node
admin-quorum = { $threshold } of these { $count } must sign each block.
admin-inside = inside this server
admin-no-answer = Not responding
admin-wiped = Has lost its database
admin-behind = Has { $own } of { $count } blocks
admin-up-to-date = Up to date
admin-add = Add
admin-address = Its address, such as https://store.example.org
admin-add-effect = This proposes adding the node. It joins once both the new node and a quorum of storage nodes have approved.
admin-remove = Remove
admin-remove-effect = This proposes continuing with the other { $count } storage nodes, of which { $threshold } must then sign each block. Nodes inside this server approve immediately, and can’t be added again once removed.
admin-proposal = Proposed change
admin-proposed = The change is proposed. It takes effect once the storage nodes have approved it.
admin-new-leader-key = The key that signs blocks is replaced.
admin-new-referee-key = The key that settles disputes is replaced.
admin-proposal-how = To approve, run this on each storage node’s machine:
admin-proposal-first = A new node must also approve the ledger’s first policy:
admin-stays = stays
admin-added = will be added
admin-removed = will be removed
admin-withdraw = Withdraw
admin-withdraw-effect = The storage nodes stay as they are.
admin-scopes = Scopes
admin-last-used = Last used
admin-ends = Expires
admin-never = never
admin-revoked = revoked
admin-revoke-token-effect = This token stops working immediately. Scopes: { $scopes }. Last used: { $used }.
admin-own-token = You are signed in with this token, so you will need another one.
admin-create = Create a token
admin-create-effect = Give it only the scopes that it needs.
admin-purpose = Purpose
admin-secret = This is the new token. Copy it now: it will not be shown again.
admin-scope-jobs-write = post and cancel jobs
admin-scope-jobs-read = read all jobs with their data
admin-scope-programs = publish programs
admin-scope-nodes = ban and trust volunteers
admin-scope-metrics = read metrics
admin-scope-admin = everything
admin-data = Published data
admin-no-data = No data found.
admin-deletion-where = Delete published data here. To delete a job, go to Jobs. To delete everything that belongs to a key, go to Submitters.
admin-deletion-earlier = Earlier deletions
admin-deletion-number = Deletion number
admin-deletion-of = Deletion { $number }: { $what }
admin-place = Location
admin-coordinator = This server
admin-deleting = Deleting
admin-deletion-waits = Still has the data
admin-deleted-fragments = Deleted; fragments may remain in its files
admin-erased = Erased
admin-still-used = Some data is kept because the following still use it: { $list }
admin-results-stay = These jobs used the data and still have their results: { $list }
admin-actor = Who
admin-action = What
admin-detail = Details
admin-no-audit = Nobody has changed anything yet.

## Programs

admin-programs = Programs
admin-for-jobs = For jobs
admin-selection-policies = Selection policies
admin-published-at = Published
admin-no-programs = Nothing is published.
admin-unlisted-programs = Programs and policies that came with a job are not listed. Their names are on the job’s page and on the ledger.
admin-program-name = Name and version, such as careful@1.0.0
admin-wrong-program = Enter the name with its version, such as careful@1.0.0.
admin-withdraw-named = Withdraw by name
admin-withdraw-program-effect = New jobs can no longer use this version. Running jobs continue. This cannot be undone.

## Stolen tokens

admin-created-by = Created by
admin-created-by-server = the server
admin-token-has-created = It has created these valid tokens, directly or through others:
admin-own-token-among = You are signed in with one of them.
admin-revoke-recursive = Also revoke all tokens that it has created. Choose this if it was stolen.
admin-revoke-created = Revoke its tokens
admin-revoke-created-effect = This token is already revoked. The tokens that it has created stop working immediately.
admin-token-revoked = The token is revoked. If it was stolen, check the audit log for what it has changed.
admin-created-revoked = The tokens that it has created are revoked too:
admin-created-working = The tokens that it has created still work. To revoke them too, choose “Revoke its tokens”.

## Stolen keys

admin-stolen = revoked as stolen
admin-revoke-stolen = Revoke as stolen
admin-revoke-stolen-key = Revoke a stolen key
admin-revoke-stolen-effect = All servers will refuse every request of this key. Its approval and links end, and its jobs, standing jobs and open questions are stopped permanently. Its data is kept. Its owner needs a new key, which cannot take over the names of its projects and data.
admin-stolen-check = Check what is left
admin-stolen-undo = Undo
admin-stolen-undo-effect = Whoever has this key can read, share and delete its data again. Its approval, links and stopped jobs do not come back.
admin-stolen-done = The key { $key } is revoked as stolen.
admin-stolen-undone = The key { $key } no longer counts as stolen. To let it post, approve it again.
admin-stolen-stopped = Jobs stopped just now: { $jobs }. Standing jobs: { $standing }. Questions: { $questions }.
admin-stolen-pending = These storage nodes have not confirmed the change yet. The server keeps telling them.
admin-stolen-published = These stay published. Ask the owner whether the thief has added or changed any.
admin-stolen-name = Name or ID
admin-stolen-removal = How to remove it
admin-stolen-job = Hide this public job under Jobs.
admin-stolen-project = Take this project down under Projects.
admin-stolen-source = Delete this data under Deletion.
admin-stolen-program = Withdraw this program under Programs.
