-- void_index: the ledger index of a void certificate that has the same outcome as the task's
-- present one. is_upheld: the referee has computed the outcome of the present one.
ALTER TABLE reviews ADD COLUMN void_index BIGINT;
ALTER TABLE reviews ADD COLUMN is_upheld BIGINT NOT NULL DEFAULT 0;
CREATE INDEX reviews_repeated ON reviews (void_index) WHERE void_index IS NOT NULL;

-- is_pardoned: an admin has unbanned one of its signers since. The index has the hash of the input.
ALTER TABLE void_certificates ADD COLUMN is_pardoned BIGINT NOT NULL DEFAULT 0;
CREATE INDEX void_certificates_input ON void_certificates (substr(entry, 89, 32));
CREATE INDEX jobs_taken_back ON jobs (submitter_key) WHERE taken_back > 0;

ALTER TABLE nodes ADD COLUMN unbanned_at_ms BIGINT;

-- A deleted job is repaired with the inputs of the tasks that have taken its results.
CREATE INDEX lost_of ON lost (of_job, of_task);

-- Earlier unbans are known from the audit log.
UPDATE void_certificates SET is_pardoned = 1 WHERE EXISTS (
    SELECT 1 FROM audit a WHERE a.action = 'node.ban' AND substr(a.detail, 65, 13) = ' banned=false'
    AND a.at_ms >= void_certificates.decided_at_ms
    AND encode(void_certificates.entry, 'hex') LIKE '%' || substr(a.detail, 1, 64) || '%'
);

-- Results that were signed again after their Void are disproved, and go to the referee (state 4).
UPDATE reviews SET void_index = (
    SELECT MAX(v.idx) FROM decisions d JOIN void_certificates v ON v.job = d.job AND v.task = d.task
    WHERE d.job = reviews.job AND d.task = reviews.task AND d.kind = 0 AND v.status = d.status
    AND v.code = d.code AND v.fuel = d.fuel AND v.output_sha256 = d.output_sha256
) WHERE was_void = 1;
UPDATE reviews SET is_disproved = 1, state = 4
    WHERE void_index IN (SELECT idx FROM void_certificates WHERE is_pardoned = 0);
INSERT INTO repairs (job, computation, changes)
    SELECT num, computation, 1 FROM jobs
    WHERE num IN (SELECT job FROM reviews WHERE void_index IS NOT NULL AND is_disproved = 1)
    ON CONFLICT (job) DO UPDATE SET changes = repairs.changes + 1;
