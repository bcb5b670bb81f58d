-- Private sums. `idx` is the ledger index of an entry, once it is stored there.
CREATE TABLE studies (
    num INTEGER PRIMARY KEY AUTOINCREMENT,
    id BLOB NOT NULL UNIQUE,
    name TEXT NOT NULL UNIQUE,
    owner_key BLOB NOT NULL,
    entry BLOB NOT NULL,
    idx BIGINT,
    admitted BIGINT NOT NULL,
    admitted_at_ms BIGINT,
    -- Number of its questions that are on the ledger, and the time of the newest one's block.
    recorded BIGINT NOT NULL DEFAULT 0,
    recorded_at_ms BIGINT
);
CREATE INDEX studies_of_owner ON studies (owner_key);

CREATE TABLE admissions (
    study BIGINT NOT NULL,
    contributor BLOB NOT NULL,
    admission BLOB NOT NULL,
    at_ms BIGINT NOT NULL,
    PRIMARY KEY (study, contributor)
);

-- state: recording, open, closing, complete, too_few or failed. asked_at_ms becomes the time of its
-- block. waiting, counted and refused are numbers of reports.
CREATE TABLE questions (
    num INTEGER PRIMARY KEY AUTOINCREMENT,
    id BLOB NOT NULL UNIQUE,
    study BIGINT NOT NULL,
    collector_key BLOB NOT NULL,
    entry BLOB NOT NULL,
    idx BIGINT,
    state TEXT NOT NULL,
    reason TEXT,
    asked_at_ms BIGINT NOT NULL,
    closes_ms BIGINT NOT NULL,
    waiting BIGINT NOT NULL,
    counted BIGINT NOT NULL,
    refused BIGINT NOT NULL,
    total BLOB,
    total_idx BIGINT,
    ended_at_ms BIGINT,
    is_deleted BIGINT NOT NULL DEFAULT 0
);
CREATE INDEX questions_of_collector ON questions (collector_key);
CREATE INDEX questions_of_study ON questions (study, num);
CREATE INDEX questions_unfinished ON questions (study, num) WHERE ended_at_ms IS NULL;
CREATE INDEX questions_recording ON questions (study) WHERE state = 'recording';

-- The coordinator's secrets and its share of the sum so far, until it has its share of the total.
CREATE TABLE aggregates (
    question BIGINT PRIMARY KEY,
    hpke_seed BLOB NOT NULL,
    verify_key BLOB NOT NULL,
    reports BIGINT NOT NULL,
    checksum BLOB NOT NULL,
    share BLOB NOT NULL
);

-- The two shares of a total, encrypted to its collector.
CREATE TABLE total_shares (
    question BIGINT PRIMARY KEY,
    checksum BLOB NOT NULL,
    leader BLOB NOT NULL,
    helper BLOB
);

-- state: 0 waiting, 1 counted, 2 refused.
CREATE TABLE reports (
    question BIGINT NOT NULL,
    contributor BLOB NOT NULL,
    sha256 BLOB NOT NULL,
    state BIGINT NOT NULL,
    PRIMARY KEY (question, contributor)
);

-- What is needed to finish verifying a report, until the helper has answered.
CREATE TABLE waiting_reports (
    num INTEGER PRIMARY KEY AUTOINCREMENT,
    question BIGINT NOT NULL,
    contributor BLOB NOT NULL,
    sha256 BLOB NOT NULL,
    report BLOB NOT NULL,
    admission BLOB NOT NULL,
    verifier_share BLOB NOT NULL,
    state BLOB NOT NULL
);
CREATE INDEX waiting_reports_of_question ON waiting_reports (question, num);

-- The study of a queued Study, and the question of a Question or Total.
ALTER TABLE ledger_queue ADD COLUMN sum_num BIGINT;
