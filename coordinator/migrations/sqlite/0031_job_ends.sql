-- Jobs whose end the ledger does not record in full. Storage nodes are told of them in this order.
CREATE TABLE job_ends (
    num BIGINT PRIMARY KEY,
    job BIGINT NOT NULL UNIQUE
);
INSERT INTO job_ends (num, job) SELECT num, num FROM jobs WHERE state = 'stopped' AND idx IS NOT NULL;
