-- Keys whose earlier votes no longer count. num grows with each commit that adds any. job: where
-- the key has lied, if that is known.
CREATE TABLE caught_keys (
    num BIGINT NOT NULL,
    node_key BYTEA NOT NULL,
    job BIGINT
);
CREATE INDEX caught_keys_num ON caught_keys (num);
CREATE INDEX caught_keys_job ON caught_keys (job, node_key);

-- Jobs that may have votes of the caught keys from first_num to last_num. The current pass looks
-- for those up to pass_num, and continues at next_task. computation is that of the job.
CREATE TABLE vote_searches (
    job BIGINT PRIMARY KEY,
    computation BIGINT,
    first_num BIGINT NOT NULL,
    pass_num BIGINT NOT NULL,
    last_num BIGINT NOT NULL,
    next_task BIGINT NOT NULL DEFAULT 0
);
CREATE INDEX vote_searches_computation ON vote_searches (computation);

-- Tasks that were disputed, checked, declared void, or signed by a caught key.
-- state: 0 settled, 1 being compared with another job's certificate, 2 beyond the referee, 3 beyond
-- the volunteers, 4 disputed, 5 lacks votes, 6 to be checked in a round. 1 to 5 are in doubt, and
-- the scheduler gets 4 to 6. missing: votes that the result lacks for a majority.
-- caught, checks, dissent: JSON lists of the certificate's caught keys, of further votes for its
-- outcome, and of the votes in the dispute.
CREATE TABLE reviews (
    job BIGINT NOT NULL,
    task BIGINT NOT NULL,
    state BIGINT NOT NULL,
    missing BIGINT NOT NULL DEFAULT 0,
    only_liars BIGINT NOT NULL DEFAULT 0,
    caught TEXT,
    checks TEXT,
    dissent TEXT,
    PRIMARY KEY (job, task)
);
CREATE INDEX reviews_state ON reviews (job, state, task);

-- Jobs with reviews or caught keys. changes: how often work was added since there last was none.
-- rounds: rounds of checks that have begun. has_voided: a certificate became void since then.
-- round_task: the first task that the current round has not marked yet; NULL once all are.
CREATE TABLE repairs (
    job BIGINT PRIMARY KEY,
    computation BIGINT,
    changes BIGINT NOT NULL,
    rounds BIGINT NOT NULL DEFAULT 0,
    has_voided BIGINT NOT NULL DEFAULT 0,
    round_task BIGINT
);
CREATE INDEX repairs_computation ON repairs (computation);
CREATE INDEX repairs_due ON repairs (job) WHERE changes > 0;

INSERT INTO caught_keys (num, node_key) SELECT 1, node_key FROM nodes WHERE ban_reason IN (
    'it signed two different votes on one assignment',
    'its vote is refuted by the referee and by other volunteers'
);
INSERT INTO vote_searches (job, computation, first_num, pass_num, last_num)
    SELECT num, computation, 1, 1, 1 FROM jobs WHERE votes > 0 AND EXISTS (SELECT 1 FROM caught_keys);
