-- priority: 'low', 'normal' or 'high'. The runs of a standing job begin with its priority.
ALTER TABLE jobs ADD COLUMN priority TEXT NOT NULL DEFAULT 'normal';
ALTER TABLE orders ADD COLUMN priority TEXT NOT NULL DEFAULT 'normal';

-- expires_at_ms: from this time on the row grants nothing. NULL if it never expires.
ALTER TABLE approved_keys ADD COLUMN expires_at_ms BIGINT;
ALTER TABLE job_links ADD COLUMN expires_at_ms BIGINT;
ALTER TABLE job_shared_inputs ADD COLUMN expires_at_ms BIGINT;
