CREATE TABLE crawls (id uuid PRIMARY KEY, name text, done boolean, started timestamptz);
CREATE TABLE pages (name text PRIMARY KEY);
