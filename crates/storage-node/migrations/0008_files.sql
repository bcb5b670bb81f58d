-- files: 0 if common is no file list, 1 if it is one, 2 once this node has had all its chunks.
ALTER TABLE jobs ADD COLUMN files INTEGER NOT NULL DEFAULT 0;
ALTER TABLE orders ADD COLUMN files INTEGER NOT NULL DEFAULT 0;
