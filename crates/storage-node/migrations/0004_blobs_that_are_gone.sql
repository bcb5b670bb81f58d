-- When the leader or another storage node last asked for a blob, or put it again: for a day from then on it is kept, also
-- while no entry names it.
ALTER TABLE blob_uses ADD COLUMN asked_at_ms BIGINT NOT NULL DEFAULT 0;

-- 1: committed entries name the blob, and nobody had its bytes any more when this node took their block.
ALTER TABLE blobs ADD COLUMN gone BIGINT NOT NULL DEFAULT 0;
CREATE INDEX blobs_gone ON blobs (num) WHERE gone = 1;
