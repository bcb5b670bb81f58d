-- What the leader has signed and cannot have signed honestly: two headers of one height and epoch (kind 2), or two
-- checkpoints of one size (kind 4). `place` is that height or size; one proof of each is enough.

CREATE TABLE evidence (
    kind INTEGER NOT NULL,
    place BIGINT NOT NULL,
    found_at_ms BIGINT NOT NULL,
    -- The Evid entry.
    entry BLOB NOT NULL,
    PRIMARY KEY (kind, place)
) WITHOUT ROWID;
