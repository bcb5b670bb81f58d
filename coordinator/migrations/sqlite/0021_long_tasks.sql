-- Seats and votes of undecided long tasks, so that the next leader can continue them. body is JSON.
-- It has the SHA-256 of each volunteer's token, but not the token.
CREATE TABLE long_tasks (
    job_id BLOB NOT NULL,
    task BIGINT NOT NULL,
    body TEXT NOT NULL,
    PRIMARY KEY (job_id, task)
);
