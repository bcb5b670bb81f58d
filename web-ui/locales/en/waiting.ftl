# Why a job does not go on.

waiting-inputs =
    { $missing ->
        [one] Waiting for { $missing } input to be uploaded.
       *[other] Waiting for { $missing } inputs to be uploaded.
    }
waiting-volunteers = Waiting for volunteers: { $eligible } can take this job now, { $needed } are needed.
waiting-timeout = A task exceeded its time limit, and no volunteer is left to try it. It will fail unless another volunteer joins now.
waiting-one-more = { $eligible } of { $trust } volunteers are here. That is enough unless they disagree.
waiting-networks = Waiting for volunteers on other networks: { $networks } connected, { $needed } are needed.
waiting-proven = Waiting for proven volunteers: { $proven } connected, { $needed } are needed.
waiting-proven-only = Only proven volunteers may run this job: { $proven } connected, { $needed } are needed.
waiting-pool-only = Only members of the job’s group may run it: { $members } connected, { $needed } are needed.
waiting-referee =
    { $tasks ->
        [one] The volunteers disagree on one task. The server is running it to decide.
       *[other] The volunteers disagree on { $tasks } tasks. The server is running them to decide.
    }
waiting-few-proven = Slowed by too few proven volunteers, while others are idle.
waiting-trust-room = If the operator{ $who } knows the volunteers, “Trust this room” on the admin page speeds this up.
waiting-busy = Waiting for a free volunteer.
waiting-held-paused = Its submitter has paused this job.
waiting-held-admin = The operator{ $who } has paused this job.
waiting-held-fuel = Its submitter has used up today’s computing quota. The job continues at midnight UTC.
waiting-held-storage = Its submitter is over the storage quota. The job continues when data is deleted.
waiting-held-disk = The server’s disk is nearly full. The job continues when the operator{ $who } frees up space.
waiting-recording = The latest results are being recorded.
waiting-blob-store = Waiting for the blob store, where the server keeps large files. The job continues when it is back.
waiting-quorum = Waiting for storage quorum: too few storage nodes have stored the latest results.
waiting-draining = The server is shutting down. The job continues when it is back.
waiting-unknown = Waiting for a reason that this page does not know. Reload the page to see it.
waiting-lacking-version = Some volunteers need Manyhands { $version } or newer to run it.
waiting-lacking-webassembly = The function uses WebAssembly, which older versions cannot run.
waiting-lacking-compile = They can run JavaScript that is posted with “Do not compile the function” under Advanced.
waiting-lacking-memory = Some volunteers offer less than the { $amount } MiB of memory that it needs.
waiting-lacking-module = Some volunteers do not accept a program of { $amount } MiB.
waiting-lacking-files = Some volunteers do not accept { $amount } MiB of files.
waiting-lacking-wall = Some volunteers do not accept tasks of up to { $amount } s.
waiting-lacking-command = To help from a computer, run: { $command }
waiting-paused =
    { $count ->
        [one] { $count } volunteer is paused.
       *[other] { $count } volunteers are paused.
    }
waiting-paused-battery =
    { $count ->
        [one] { $count } volunteer is paused, on battery.
       *[other] { $count } volunteers are paused, { $battery } of them on battery.
    }
waiting-lacking-public = Some volunteers help only public jobs.
waiting-lacking-project = Some volunteers help only their chosen project.
waiting-lacking-refuted = Some volunteers are left out, because the server’s own run contradicted their results.
waiting-policy-starting = The server is running the job’s selection policy.
waiting-policy-failed = The job’s selection policy failed. The server will try it again.
waiting-policy-excludes =
    { $count ->
        [one] Its selection policy excludes { $count } connected volunteer.
       *[other] Its selection policy excludes { $count } connected volunteers.
    }
waiting-confirmation = Volunteers from other networks can confirm this work, now or later.
