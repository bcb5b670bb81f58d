-- The origins whose pages may show a project's card, and read what is public of it.
CREATE TABLE project_origins (
    project TEXT NOT NULL,
    origin TEXT NOT NULL,
    PRIMARY KEY (project, origin)
);
