CREATE TABLE scores (id text PRIMARY KEY, player text NOT NULL, points int NOT NULL);
CREATE MATERIALIZED VIEW ranking AS SELECT player, sum(points) AS points FROM scores GROUP BY player;
CREATE TABLE shipments (id text PRIMARY KEY, amount int NOT NULL);
CREATE TABLE refunds (id text PRIMARY KEY, amount int NOT NULL);
