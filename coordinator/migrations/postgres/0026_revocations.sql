-- Submitter keys that an admin has revoked as stolen. A revocation that was undone keeps its row,
-- with is_stolen = 0, so that storage nodes hear of that too.
CREATE TABLE stolen_keys (
    submitter_key BYTEA PRIMARY KEY,
    is_stolen BIGINT NOT NULL
);

-- created_by: the id of the token that has created this one. Until now only the audit log had it.
-- directory: for the admin token of a data directory, the coordinator.id of that directory.
ALTER TABLE tokens ADD COLUMN created_by TEXT;
ALTER TABLE tokens ADD COLUMN directory TEXT;
UPDATE tokens SET created_by = made.actor
FROM (SELECT substr(detail, 1, 11) AS token_id, actor FROM audit WHERE action = 'token.create') made
WHERE made.token_id = tokens.id;
CREATE INDEX tokens_created_by ON tokens (created_by);

-- When a device has signed its latest request to be linked or unlinked. A row is kept only while
-- older requests would still pass the check of their time.
CREATE TABLE device_requests (
    node_key BYTEA PRIMARY KEY,
    signed_at_ms BIGINT NOT NULL
);
CREATE INDEX device_requests_signed_at ON device_requests (signed_at_ms);
