CREATE TABLE orders (id text PRIMARY KEY);
CREATE TABLE payments (id text);
CREATE TABLE seen (id text PRIMARY KEY);
CREATE TABLE deferred (id text PRIMARY KEY, body text, due timestamptz);
CREATE TABLE task_runs (id text PRIMARY KEY, state text);
CREATE TABLE products AS SELECT 'book' AS id;
CREATE TABLE subscriptions (id bigint, note text);
CREATE FUNCTION subscribe(n bigint) RETURNS void LANGUAGE sql AS 'INSERT INTO subscriptions VALUES (n)';
