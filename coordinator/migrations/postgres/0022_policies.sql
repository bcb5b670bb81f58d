-- kind: 'program' for jobs. A selection policy is 'policy' if it has its own module, and 'script' if
-- its manifest has a script for the module of the program javascript.
ALTER TABLE programs ADD COLUMN kind TEXT NOT NULL DEFAULT 'program';
CREATE INDEX programs_policies ON programs (name, version) WHERE kind <> 'program';

-- The hashes by which a job names its selection policy. NULL unless that is a program.
ALTER TABLE jobs ADD COLUMN policy_module BYTEA;
ALTER TABLE jobs ADD COLUMN policy_manifest BYTEA;
