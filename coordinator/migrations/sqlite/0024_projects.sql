-- A deleted project has empty texts. Its row stays, so that no other key gets its volunteers.
-- hidden = 1: an admin has taken it down. last_update: the highest number of an update so far.
CREATE TABLE projects (
    num INTEGER PRIMARY KEY,
    name TEXT NOT NULL UNIQUE,
    owner_key BLOB NOT NULL,
    title TEXT NOT NULL,
    author TEXT NOT NULL,
    purpose TEXT NOT NULL,
    hidden BIGINT NOT NULL DEFAULT 0,
    last_update BIGINT NOT NULL DEFAULT 0
);
CREATE INDEX projects_owner ON projects (owner_key, num);

CREATE TABLE project_updates (
    project TEXT NOT NULL,
    number BIGINT NOT NULL,
    at_ms BIGINT NOT NULL,
    text TEXT NOT NULL,
    PRIMARY KEY (project, number)
);

-- The name of the job's project; empty if it has none.
ALTER TABLE job_faces ADD COLUMN project TEXT NOT NULL DEFAULT '';
CREATE INDEX job_faces_project ON job_faces (project, job);
