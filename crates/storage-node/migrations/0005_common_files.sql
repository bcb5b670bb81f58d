-- The file that every task and the reduce stage of a job can read: kept as long as the job's outputs.
ALTER TABLE jobs ADD COLUMN common BLOB;
CREATE INDEX jobs_with_common ON jobs (common) WHERE common IS NOT NULL;
