-- Results that tasks took from earlier jobs, and standing jobs.

-- Of a task that took a result, the Cert behind it: the earlier job (jobs.num), its task, and the
-- Cert's index. `idx` is then that of the Same, and `void` stays 0: such a result is void once a
-- Void names the Cert.
ALTER TABLE tasks ADD COLUMN of_job BIGINT;
ALTER TABLE tasks ADD COLUMN of_task BIGINT;
ALTER TABLE tasks ADD COLUMN cert_idx BIGINT;
CREATE INDEX tasks_taken ON tasks (of_job, of_task) WHERE of_job IS NOT NULL;
CREATE INDEX voids_by_cert ON voids (cert_idx);

-- Results that tasks took before they were decided again. `idx` is that of the Same.
CREATE TABLE replaced_results (
    job BIGINT NOT NULL,
    task BIGINT NOT NULL,
    idx BIGINT NOT NULL,
    of_job BIGINT NOT NULL,
    cert_idx BIGINT NOT NULL,
    PRIMARY KEY (job, task, idx)
) WITHOUT ROWID;

CREATE TRIGGER a_replaced_result_is_kept BEFORE UPDATE ON tasks
WHEN OLD.of_job IS NOT NULL AND NEW.idx <> OLD.idx
BEGIN
    INSERT INTO replaced_results (job, task, idx, of_job, cert_idx)
    VALUES (OLD.job, OLD.task, OLD.idx, OLD.of_job, OLD.cert_idx);
END;

-- Which jobs (taker) took results of which earlier ones (lender). Both are jobs.num.
CREATE TABLE takes (
    lender BIGINT NOT NULL,
    taker BIGINT NOT NULL,
    PRIMARY KEY (lender, taker)
) WITHOUT ROWID;
CREATE INDEX takes_by_taker ON takes (taker);

-- Standing jobs.
CREATE TABLE orders (
    id BLOB PRIMARY KEY,
    idx BIGINT NOT NULL,
    submitter_key BLOB NOT NULL,
    until_ms BIGINT NOT NULL,
    -- Name of the source that it reads.
    source TEXT NOT NULL,
    -- Number of runs, and the newest version that was run.
    runs BIGINT NOT NULL,
    version BIGINT NOT NULL,
    -- The newest run whose outputs were published, and the root of that version.
    published_idx BIGINT,
    published_root BLOB,
    done_idx BIGINT,
    -- The file that all its runs can read.
    common BLOB
) WITHOUT ROWID;
