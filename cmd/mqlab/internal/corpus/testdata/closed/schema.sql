CREATE TABLE jobs (id serial PRIMARY KEY, payload jsonb NOT NULL, state text NOT NULL DEFAULT 'queued', taken_at timestamptz);
CREATE TABLE shipments (id text NOT NULL);
