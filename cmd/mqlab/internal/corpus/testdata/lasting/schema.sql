CREATE TABLE orders (id text PRIMARY KEY);
CREATE TABLE inbox (id text PRIMARY KEY);
