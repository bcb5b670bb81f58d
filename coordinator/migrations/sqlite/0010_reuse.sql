-- Results that later jobs of the same submitter take, and standing jobs.

-- computation: shared::job::Job::computation(), NULL if no other job can take the results. order_id: the standing job of
-- which it is a run. reuse: a ReuseView as JSON, once earlier results were looked up.
ALTER TABLE jobs ADD COLUMN computation BIGINT;
ALTER TABLE jobs ADD COLUMN order_id BLOB;
ALTER TABLE jobs ADD COLUMN reuse TEXT;
CREATE INDEX jobs_order ON jobs (order_id, num) WHERE order_id IS NOT NULL;
CREATE INDEX jobs_sharing ON jobs (idx) WHERE computation IS NOT NULL;

-- A taken result is a decision too, with a copy of the output. It has no votes of its own. of_job, of_task: the earlier job
-- (jobs.num) and its task; NULL unless it was taken. idx is the index of the Same then, and entry is empty: the certificate
-- is that of the earlier task.
ALTER TABLE decisions ADD COLUMN of_job BIGINT;
ALTER TABLE decisions ADD COLUMN of_task BIGINT;
CREATE INDEX decisions_of ON decisions (of_job, of_task) WHERE of_job IS NOT NULL;

-- What is known about each computation for each input. job, task: where the certificate is. trust: the trust level of that
-- job. problem: NULL if the result can be taken, 1 it failed, 2 it is void, 3 its output is deleted or soon will be.
-- holder, holder_task: the newest job that has taken the result, or the job itself, and its task. They have the output.
-- other_*: another certificate with another outcome. It takes the place of this one if that becomes void.
CREATE TABLE results (
    input_sha256 BLOB NOT NULL,
    computation BIGINT NOT NULL,
    submitter_key BLOB NOT NULL,
    job BIGINT NOT NULL,
    task BIGINT NOT NULL,
    trust BIGINT NOT NULL,
    holder BIGINT NOT NULL,
    holder_task BIGINT NOT NULL,
    problem BIGINT,
    other_job BIGINT,
    other_task BIGINT,
    other_trust BIGINT,
    PRIMARY KEY (input_sha256, computation)
) WITHOUT ROWID;
CREATE INDEX results_cert ON results (job, task);
CREATE INDEX results_holder ON results (holder, problem);
-- Finds the newest job of a submitter that had an input, to say why its result is not taken.
CREATE INDEX results_input ON results (submitter_key, input_sha256, job);

-- New certificates with another outcome than an earlier one for the same computation and input, until the referee has compared
-- the two. Both jobs are jobs.num.
CREATE TABLE contradictions (
    job BIGINT NOT NULL,
    task BIGINT NOT NULL,
    earlier_job BIGINT NOT NULL,
    earlier_task BIGINT NOT NULL,
    PRIMARY KEY (job, task)
) WITHOUT ROWID;

-- Taken results whose certificate became void, until a new decision on the task is on the ledger. seq, idx and output are
-- those of the decision that they were; idx is NULL until the Same is stored.
CREATE TABLE lost (
    job BIGINT NOT NULL,
    task BIGINT NOT NULL,
    seq BIGINT NOT NULL,
    of_job BIGINT NOT NULL,
    of_task BIGINT NOT NULL,
    idx BIGINT,
    output BLOB,
    PRIMARY KEY (job, task)
) WITHOUT ROWID;

-- Standing jobs. signed: LEDGER.md's Order with its signature. reads, publishes: names of sources. version: number of the
-- version before the first run. state: uploading (it waits for its common file), recording, open, closing or ended.
-- problem, end_reason: an OrderProblem and an OrderEnd as JSON. published_*: the run whose outputs were published last.
-- idx, done_idx: indexes of Order and Done on the ledger, once they are stored.
CREATE TABLE orders (
    num INTEGER PRIMARY KEY,
    id BLOB NOT NULL UNIQUE,
    submitter_key BLOB NOT NULL,
    signed BLOB NOT NULL,
    title TEXT NOT NULL,
    program TEXT NOT NULL,
    reads TEXT NOT NULL,
    publishes TEXT,
    version BIGINT NOT NULL,
    common_sha256 BLOB,
    created_at_ms BIGINT NOT NULL,
    state TEXT NOT NULL,
    problem TEXT,
    end_reason TEXT,
    published_job BLOB,
    published_version BIGINT,
    published_root BLOB,
    published_taken_back BIGINT,
    idx BIGINT,
    done_idx BIGINT
);
CREATE INDEX orders_open ON orders (num) WHERE state <> 'ended';
CREATE INDEX orders_submitter ON orders (submitter_key, num);
CREATE INDEX orders_reads ON orders (reads, num);
CREATE INDEX orders_publishes ON orders (publishes, num) WHERE publishes IS NOT NULL;
CREATE INDEX orders_common ON orders (common_sha256) WHERE common_sha256 IS NOT NULL;

-- ledger_queue has three more kinds: 12 Same, with the number of its tasks as task, 13 Order, and 14 the Done of a standing
-- job. order_num is orders.num for the last two.
ALTER TABLE ledger_queue ADD COLUMN order_num BIGINT;

-- taken: results that were taken, by the time of the block.
ALTER TABLE hours ADD COLUMN taken BIGINT NOT NULL DEFAULT 0;
