-- sums: set if the bytes are an object in the blob store, which has the name of sha256. It has a checksum of each piece.
-- Blobs in blob_pieces are moved there. gone = 2: the blob was deleted on request, so the node does not look for it.
ALTER TABLE blobs ADD COLUMN sums BLOB;
CREATE INDEX blobs_objects ON blobs (len) WHERE sums IS NOT NULL;
