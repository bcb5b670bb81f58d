-- sums: set if the bytes are an object in the blob store, which has the name of upload_id. It has a checksum of each piece.
ALTER TABLE blobs ADD COLUMN sums BLOB;
CREATE INDEX blobs_uploads ON blobs (upload_id, len) WHERE upload_id IS NOT NULL;
-- uploads.finished = 2: no blob has these bytes any longer, and they are still to be deleted.
CREATE INDEX uploads_retired ON uploads (id) WHERE finished = 2;

-- Where followers reach the holder of the lease.
ALTER TABLE leases ADD COLUMN url TEXT;

-- paused: 1 by its submitter, 2 by an admin. output_bytes: of all its decisions. kilofuel: thousands of fuel that its votes
-- took on the day fuel_day (Unix time in days). deleted_at_ms: when its data was deleted on request.
ALTER TABLE jobs ADD COLUMN paused BIGINT NOT NULL DEFAULT 0;
ALTER TABLE jobs ADD COLUMN output_bytes BIGINT NOT NULL DEFAULT 0;
ALTER TABLE jobs ADD COLUMN fuel_day BIGINT NOT NULL DEFAULT 0;
ALTER TABLE jobs ADD COLUMN kilofuel BIGINT NOT NULL DEFAULT 0;
ALTER TABLE jobs ADD COLUMN deleted_at_ms BIGINT;
UPDATE jobs SET output_bytes = (SELECT COALESCE(SUM(d.output_len), 0) FROM decisions d WHERE d.job = jobs.num)
WHERE blobs_deleted = 0;

CREATE INDEX programs_publisher ON programs (publisher_key);

-- Own limits of keys. NULL: that of the server. -1: none.
CREATE TABLE quotas (
    submitter_key BLOB PRIMARY KEY,
    stored_bytes BIGINT,
    waiting_tasks BIGINT,
    fuel_per_day BIGINT
);

-- deleted_version: the versions up to this one were deleted on request.
ALTER TABLE sources ADD COLUMN deleted_version BIGINT NOT NULL DEFAULT 0;

-- Requests to delete data. target: a deletions::Target as JSON. log_size: size of the ledger when the coordinator had deleted
-- its rows; NULL before. erased: NULL until its objects and free pages are dealt with, then 1 if its files have no trace left.
CREATE TABLE deletions (
    num INTEGER PRIMARY KEY,
    target TEXT NOT NULL UNIQUE,
    owner_key BLOB NOT NULL,
    asked_at_ms BIGINT NOT NULL,
    log_size BIGINT,
    erased BIGINT
);

-- The blobs of a deletion. kept = 1: something else needs the bytes.
CREATE TABLE deleted_blobs (
    deletion BIGINT NOT NULL,
    sha256 BLOB NOT NULL,
    kept BIGINT NOT NULL DEFAULT 0,
    PRIMARY KEY (deletion, sha256)
) WITHOUT ROWID;
CREATE INDEX deleted_blobs_kept ON deleted_blobs (deletion, sha256) WHERE kept = 1;

-- Storage nodes that have carried out a deletion, and when they last did. kept: blobs that the node still needs.
CREATE TABLE deletion_nodes (
    deletion BIGINT NOT NULL,
    ack_key BLOB NOT NULL,
    kept BIGINT NOT NULL,
    erased BIGINT NOT NULL,
    at_ms BIGINT NOT NULL,
    PRIMARY KEY (deletion, ack_key)
);
