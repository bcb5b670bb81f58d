# What the entries of the ledger say.

entry-fields = Contents
entry-kind = Kind
entry-says = Summary
entry-unknown = Unknown
entry-unknown-line = This page does not recognise this kind of entry.
entry-job = Job
entry-cert = Result
entry-fail = Failed task
entry-done = End of a job
entry-void = Result that no longer counts
entry-same = Results reused from an earlier job
entry-order = Standing job
entry-prog = Program
entry-withdraw = Withdrawn program
entry-source = Data
entry-grant = Permission to read
entry-ban = Ban
entry-evid = Evidence
entry-policy = Policy
entry-header = Block header

## In one sentence

entry-job-line = { $tasks ->
    [one] Job { $job }: { $tasks } task, { $trust } volunteers for each.
   *[other] Job { $job }: { $tasks } tasks, { $trust } volunteers for each.
}
entry-cert-line = Task { $task } of job { $job }: { $agree } of { $voted } volunteers got the same result: { $outcome }
entry-fail-line = Task { $task } of job { $job } has no result: { $reason }
entry-done-line =
    { $accepted ->
        [one] Job { $job } has ended ({ $reason }): { $accepted } task decided, { $failed } without a result.
       *[other] Job { $job } has ended ({ $reason }): { $accepted } tasks decided, { $failed } without a result.
    }
entry-void-line = The result in entry { $index } no longer counts.
entry-same-line = { $tasks ->
    [one] Job { $job } reused the result of one task from job { $earlier }.
   *[other] Job { $job } reused the results of { $tasks } tasks from job { $earlier }.
}
entry-order-line =
    { $runs ->
        [one] A standing job was signed. It runs for each new version of its data, at most { $runs } time.
       *[other] A standing job was signed. It runs for each new version of its data, at most { $runs } times.
    }
entry-upload-line = A program without a name was uploaded.
entry-prog-line = Program { $name } { $version } was published.
entry-withdraw-line = Program { $name } { $version } can’t be used for new jobs.
entry-source-line = Version { $version } of the data { $name } was published.
entry-source-down-line = The data { $name } was taken down.
entry-grant-line = { $keys ->
    [one] { $keys } key may read the data { $name }.
   *[other] { $keys } keys may read the data { $name }.
}
entry-grant-back-line = { $keys ->
    [one] { $keys } key may no longer read the data { $name }.
   *[other] { $keys } keys may no longer read the data { $name }.
}
entry-ban-line = Volunteer { $node } was banned.
entry-unban-line = Volunteer { $node } may take part again.
entry-evid-vote = A volunteer signed two different results for the same task.
entry-evid-header = The server signed two different blocks for the same position in the ledger.
entry-evid-refuted = A volunteer signed a result that was proven wrong.
entry-evid-checkpoint = The server signed two different states of the ledger.
entry-policy-line = Version { $version } of the policy: { $threshold } of { $members } storage nodes must sign.
entry-header-line = The end of block { $height }.
entry-fail-majority = 15 volunteers could not agree
entry-fail-unable = too many volunteers could not run it
entry-done-complete = all tasks were decided
entry-done-cancelled = cancelled by its submitter
entry-done-expired = its deadline passed
entry-done-stopped = stopped by the server
entry-void-referee = The server ran the task itself, because volunteers disagreed.
entry-void-audit = The task was run again to check it.

## Fields

entry-job-id = Job
entry-task = Task
entry-tasks = Tasks
entry-trust = Volunteers for each task
entry-choosing = How they are chosen
entry-submitter = Submitter’s key
entry-module = Program’s module
entry-manifest = Manifest’s SHA-256
entry-original = SHA-256 as uploaded
entry-rewriter = Rewriter’s version
entry-publisher = Publisher’s key
entry-name = Name
entry-version = Version
entry-input-kind = Input
entry-input-chunks = Chunks of data
entry-input-range = A range of numbers:
entry-input-subset = Tasks of an earlier job:
entry-input-source = Published data:
entry-input-root = Root hash of the inputs
entry-limit-fuel = Limit on calculation steps
entry-limit-memory = Memory limit
entry-limit-output = Output limit
entry-input = Input’s SHA-256
entry-outcome = Result
entry-fuel = Calculation steps
entry-output = Output
entry-output-hash = Output’s SHA-256
entry-attempt = Attempt
entry-reason = Reason
entry-accepted = Decided
entry-failed = Without a result
entry-votes = Who computed it
entry-majority = { $agree } of { $voted } agree
entry-chosen = Volunteers chosen (some are only asked when needed)
entry-relaxed = Reported by the server
entry-relaxed-network = Two of the volunteers were on the same network.
entry-relaxed-unproven = Most of the volunteers were new.
entry-relaxed-referee = The server ran the task itself and decided.
entry-void-cert = Result
entry-earlier-job = Earlier job
entry-order-id = Standing job’s SHA-256
entry-order-runs = Maximum runs
entry-order-until = Runs until
entry-order-publishes = Publishes the data
entry-node = Volunteer
entry-seat = Vote number
entry-vote = Answer
entry-agrees = ✓ same result
entry-disagrees = ✗ different result: { $outcome }
entry-title = Title
entry-about = Description
entry-owner = Owner’s key
entry-reach = Who may read it
entry-reach-readers = people with the owner’s permission
entry-reach-everybody = everybody
entry-chunks = Chunks
entry-size = Size
entry-split = Split by
entry-keep = Versions to keep
entry-keep-all = all
entry-source-id = Version’s SHA-256
entry-copy-of = Copy of version
entry-made-by = Made by job
entry-grant-until = Until
entry-grant-for-ever = no time limit
entry-grant-back = revoked
entry-grant-keys = Keys
entry-ban-until = Until
entry-ban-for-ever = no time limit
entry-ban-over = may take part again
entry-first = First statement
entry-second = Second statement
entry-leader = Server’s key
entry-policy-text = Text of the policy
entry-policy-hash = SHA-256 of the policy
entry-first-index = First entry
entry-epoch = Server’s epoch
entry-prev = Previous header
entry-body-root = Root hash of its entries
entry-log-root = Root hash of the log before it
entry-story = What happened
entry-story-job = Job { $job }
entry-story-posted =
    { $count ->
        [one] It was posted with { $count } task.
       *[other] It was posted with { $count } tasks.
    }
entry-story-results =
    { $count ->
        [one] { $volunteers } volunteers agreed on { $count } result.
       *[other] { $volunteers } volunteers agreed on { $count } results.
    }
entry-story-disputed = A volunteer was outvoted on { $count } of these results.
entry-story-reused =
    { $count ->
        [one] { $count } result was reused from an earlier job.
       *[other] { $count } results were reused from earlier jobs.
    }
entry-story-failed =
    { $count ->
        [one] { $count } task got no result.
       *[other] { $count } tasks got no result.
    }
entry-story-complete = It is done.
entry-story-cancelled = Its owner cancelled it.
entry-story-expired = Its deadline passed.
entry-story-stopped = The server stopped it.
entry-story-more =
    { $count ->
        [one] { $count } earlier event is not shown.
       *[other] { $count } earlier events are not shown.
    }
entry-story-blocks = This summarises blocks { $from } to { $to }. Your browser has checked that they are in the ledger.
entry-story-earlier = The job started in earlier blocks, so only its latest events are shown.
entry-study = Study
entry-question = Question
entry-total = Total
entry-sum = Private sum
entry-study-line = The rules of the study { $name } were published.
entry-question-line = A question was put to the contributors of a study.
entry-total-line = A question was closed with a total computed from { $count } reports. The numbers are not on the ledger.
