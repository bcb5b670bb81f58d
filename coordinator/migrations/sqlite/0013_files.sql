-- The blobs that a standing job keeps until it ends: its common file, or its file list with the chunks.
CREATE TABLE order_blobs (
    order_num BIGINT NOT NULL,
    sha256 BLOB NOT NULL,
    PRIMARY KEY (order_num, sha256)
);
CREATE INDEX order_blobs_sha256 ON order_blobs (sha256);
INSERT INTO order_blobs (order_num, sha256) SELECT num, common_sha256 FROM orders WHERE common_sha256 IS NOT NULL;
DROP INDEX orders_common;
ALTER TABLE orders DROP COLUMN common_sha256;

-- Uploads that may be too large for a job. 1 MiB is the lowest --max-chunk.
CREATE INDEX blob_owners_large ON blob_owners (owner, len) WHERE len > 1048576;
