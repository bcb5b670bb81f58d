-- A row with an owner_key is a refutation: only the referee contradicts the key's vote on this job
-- and task, so only its votes in that owner's jobs stop counting. They count again once is_lifted
-- is 1. The row then gets a new num, so that those jobs are searched again.
ALTER TABLE caught_keys ADD COLUMN owner_key BLOB;
ALTER TABLE caught_keys ADD COLUMN task BIGINT;
ALTER TABLE caught_keys ADD COLUMN is_lifted BIGINT NOT NULL DEFAULT 0;
CREATE INDEX caught_keys_node ON caught_keys (node_key);

-- From now on, reviews.caught also lists the caught keys of reviews.checks, and their votes stay
-- there. Results that a caught signer has checked itself, after an unban, need another check. Keys
-- have 64 digits. Only the first two of a list are looked for, so a longer one counts as a match.
UPDATE reviews SET state = 5 WHERE state = 0 AND length(caught) > 66 AND (
    checks LIKE '%' || substr(caught, 3, 64) || '%'
    OR (length(caught) > 133 AND checks LIKE '%' || substr(caught, 70, 64) || '%')
    OR (length(caught) > 200 AND length(checks) > 2)
);
UPDATE repairs SET changes = changes + 1
    WHERE EXISTS (SELECT 1 FROM reviews r WHERE r.job = repairs.job AND r.state = 5);
