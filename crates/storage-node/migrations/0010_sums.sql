-- Private sums. `fact` is what the rules of the ledger know, as a message of the storage protocol.
CREATE TABLE studies (
    id BLOB PRIMARY KEY,
    name TEXT NOT NULL UNIQUE,
    fact BLOB NOT NULL
) WITHOUT ROWID;

CREATE TABLE questions (
    id BLOB PRIMARY KEY,
    fact BLOB NOT NULL
) WITHOUT ROWID;

-- Questions for which this node is the helper. It may have signed several Openings of a question,
-- and takes reports only for the one on its ledger.
CREATE TABLE aggregations (
    num INTEGER PRIMARY KEY AUTOINCREMENT,
    opening BLOB NOT NULL UNIQUE,
    study BLOB NOT NULL,
    question BLOB NOT NULL,
    forget_at_ms BIGINT NOT NULL,
    -- These three are NULL once there is a total.
    hpke_seed BLOB,
    verify_key BLOB,
    share BLOB,
    reports BIGINT NOT NULL,
    checksum BLOB NOT NULL,
    total BLOB,
    total_share BLOB
);

-- The report that counts for each contributor.
CREATE TABLE counted_reports (
    aggregation BIGINT NOT NULL REFERENCES aggregations (num) ON DELETE CASCADE,
    contributor BLOB NOT NULL,
    report BLOB NOT NULL,
    PRIMARY KEY (aggregation, contributor)
) WITHOUT ROWID;
