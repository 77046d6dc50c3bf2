CREATE TABLE orders (id text PRIMARY KEY, state text);
CREATE TABLE outbox (seq serial PRIMARY KEY, body text);
CREATE TABLE events (id text PRIMARY KEY);
CREATE TABLE purchases (cart text);
CREATE TABLE payments (cart text);
