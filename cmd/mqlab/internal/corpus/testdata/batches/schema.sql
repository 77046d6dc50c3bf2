CREATE TABLE orders (id text PRIMARY KEY);
CREATE TABLE audit (id text PRIMARY KEY);
CREATE TABLE holds (id text PRIMARY KEY);
