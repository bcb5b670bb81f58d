-- is_disproved: the job's owner has computed another outcome, and the referee has not upheld the
-- certificate. Such a review is never settled: it has the state 7 if no other state applies.
-- was_void: a result of the task that readers could get was declared void.
ALTER TABLE reviews ADD COLUMN is_disproved BIGINT NOT NULL DEFAULT 0;
ALTER TABLE reviews ADD COLUMN was_void BIGINT NOT NULL DEFAULT 0;
CREATE INDEX reviews_disproved ON reviews (job, task) WHERE is_disproved = 1;
CREATE INDEX reviews_void ON reviews (job, task) WHERE was_void = 1;
-- Restores reviews.is_disproved if the storage nodes refuse the Void.
ALTER TABLE void_certificates ADD COLUMN was_disproved BIGINT NOT NULL DEFAULT 0;

-- The results of earlier jobs in the input of a job. Rows are never deleted, so that doubt also
-- passes through jobs that have expired or were deleted. own_tasks: a JSON list of ranges.
CREATE TABLE stage_links (
    job_id BLOB NOT NULL,
    earlier_id BLOB NOT NULL,
    outputs_root BLOB NOT NULL,
    own_tasks TEXT NOT NULL,
    PRIMARY KEY (job_id, earlier_id)
);

-- A copy of each rerun's list of tasks, which outlasts its blobs. Without it, the server could not
-- tell which outputs of an expired job count.
CREATE TABLE rerun_lists (
    job_id BLOB PRIMARY KEY,
    list BLOB NOT NULL
);

-- The newest run of a standing job whose outputs equal a version that an earlier run has published.
CREATE TABLE confirming_runs (
    made_by BLOB NOT NULL,
    root BLOB NOT NULL,
    job_id BLOB NOT NULL,
    PRIMARY KEY (made_by, root)
);

-- Whether a standing job waits while its input is known to be wrong.
ALTER TABLE orders ADD COLUMN refuses_wrong_input BIGINT NOT NULL DEFAULT 0;

-- An open dispute without a vote against the certificate is an appeal, unless the certificate of
-- another job contradicts it. Only the audit log tells the two apart.
UPDATE reviews SET is_disproved = 1 WHERE state IN (2, 4) AND dissent = '[]' AND EXISTS (
    SELECT 1 FROM jobs j, audit a WHERE j.num = reviews.job AND a.action = 'job.appeal'
    AND a.detail LIKE lower(hex(j.id)) || ' %'
);
INSERT INTO reviews (job, task, state, was_void)
    SELECT job, task, 0, 1 FROM (SELECT job, task FROM void_certificates UNION SELECT job, task FROM lost) AS voids
    WHERE 1 = 1 ON CONFLICT (job, task) DO UPDATE SET was_void = 1;
