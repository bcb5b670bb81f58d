-- kind: 'program' for jobs. A selection policy is 'policy' if it has its own module, and 'script' if
-- its manifest has a script for the module of the program javascript.
ALTER TABLE programs ADD COLUMN kind TEXT NOT NULL DEFAULT 'program';
CREATE INDEX programs_policies ON programs (name, version) WHERE kind <> 'program';

-- An older version has the ledger's policies as programs, if it has run with --recover-from after
-- an upgrade.
UPDATE programs SET kind = CASE WHEN instr(manifest, CAST(',"script":"' AS BLOB)) > 0
    THEN 'script' ELSE 'policy' END
    WHERE instr(manifest, CAST('{"kind":"policy",' AS BLOB)) = 1;

-- The hashes by which a job names its selection policy. NULL unless that is a program.
ALTER TABLE jobs ADD COLUMN policy_module BLOB;
ALTER TABLE jobs ADD COLUMN policy_manifest BLOB;
