-- kept_at_ms: if this is later than the job's end, its data is kept as if it had ended then.
-- former_project: the project of a deleted job, which keeps its progress and its volunteers' credit.
ALTER TABLE jobs ADD COLUMN kept_at_ms BIGINT NOT NULL DEFAULT 0;
ALTER TABLE jobs ADD COLUMN former_project TEXT;
CREATE INDEX jobs_former_project ON jobs (former_project) WHERE former_project IS NOT NULL;

-- Jobs that run tasks of an earlier job with a corrected program. rerun_lists has these tasks.
CREATE TABLE corrections (
    job_id BLOB PRIMARY KEY,
    original_id BLOB NOT NULL
);
CREATE INDEX corrections_original ON corrections (original_id);

-- Jobs that are stopped once so many of their tasks have failed. A row goes when its job has ended.
CREATE TABLE failure_limits (
    job_id BLOB PRIMARY KEY,
    max_failures BIGINT NOT NULL
);

-- offered_to: the key that may take the project over. previous_owner: the key that an admin can
-- give it back to.
ALTER TABLE projects ADD COLUMN offered_to BLOB;
ALTER TABLE projects ADD COLUMN offered_by_admin BIGINT NOT NULL DEFAULT 0;
ALTER TABLE projects ADD COLUMN previous_owner BLOB;
