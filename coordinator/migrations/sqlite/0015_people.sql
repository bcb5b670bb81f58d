-- Keys that ask to post. network: a pseudonym of the network from which the request came.
CREATE TABLE posting_requests (
    submitter_key BLOB PRIMARY KEY,
    note TEXT NOT NULL,
    asked_at_ms BIGINT NOT NULL,
    network BIGINT NOT NULL
);

-- Requests to read a source that its owner has granted.
CREATE TABLE granted_requests (
    source BIGINT NOT NULL REFERENCES sources (num),
    reader_key BLOB NOT NULL,
    note TEXT NOT NULL,
    asked_at_ms BIGINT NOT NULL,
    PRIMARY KEY (source, reader_key)
);

-- The latest Team statement of each node. An empty name means that it has left.
-- accepted_before, credit_before: its counters when it joined the team.
CREATE TABLE team_members (
    node_key BLOB PRIMARY KEY REFERENCES nodes (node_key) ON DELETE CASCADE,
    team BLOB NOT NULL,
    name TEXT NOT NULL,
    ranked BIGINT NOT NULL,
    at_ms BIGINT NOT NULL,
    accepted_before BIGINT NOT NULL,
    credit_before BIGINT NOT NULL
);
CREATE INDEX team_members_team ON team_members (team, name);

-- The coordinator's load, once a minute, for a day. results: all results so far.
CREATE TABLE samples (
    at_ms BIGINT PRIMARY KEY,
    volunteers BIGINT NOT NULL,
    tasks BIGINT NOT NULL,
    results BIGINT NOT NULL,
    disk_bytes BIGINT NOT NULL
);
