-- Linked devices. account: the SHA-256 of the secret in their link. A device is linked before it
-- first connects, so it may have no row in nodes.
CREATE TABLE devices (
    node_key BLOB PRIMARY KEY,
    account BLOB NOT NULL,
    linked_at_ms BIGINT NOT NULL
);
CREATE INDEX devices_account ON devices (account);
