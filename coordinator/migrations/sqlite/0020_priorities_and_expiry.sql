-- priority: 'low', 'normal' or 'high'. The runs of a standing job begin with its priority.
ALTER TABLE jobs ADD COLUMN priority TEXT NOT NULL DEFAULT 'normal';
ALTER TABLE orders ADD COLUMN priority TEXT NOT NULL DEFAULT 'normal';
