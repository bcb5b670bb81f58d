-- Shared data, as the committed Source and Grant entries have it.

-- By name: what the newest version says, and the number of the newest Grant.
CREATE TABLE sources (
    name TEXT PRIMARY KEY,
    owner_key BLOB NOT NULL,
    version BIGINT NOT NULL,
    id BLOB NOT NULL,
    everybody BIGINT NOT NULL,
    first_kept BIGINT NOT NULL,
    last_grant BIGINT NOT NULL
) WITHOUT ROWID;

-- whole: 1 once this node has all chunks of the version.
CREATE TABLE source_versions (
    id BLOB PRIMARY KEY,
    idx BIGINT NOT NULL,
    name TEXT NOT NULL,
    version BIGINT NOT NULL,
    chunk_count BIGINT NOT NULL,
    root BLOB NOT NULL,
    whole BIGINT NOT NULL DEFAULT 0
) WITHOUT ROWID;
CREATE INDEX source_versions_by_name ON source_versions (name, version);

-- The newest Grant of each key. until_ms is NULL if it has no end.
CREATE TABLE grants (
    name TEXT NOT NULL,
    reader_key BLOB NOT NULL,
    until_ms BIGINT,
    PRIMARY KEY (name, reader_key)
) WITHOUT ROWID;
