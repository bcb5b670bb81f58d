-- Ends of jobs that the ledger does not record. `note` is signed by the leader.
CREATE TABLE job_ends (
    job BLOB PRIMARY KEY,
    note BLOB NOT NULL
) WITHOUT ROWID;
