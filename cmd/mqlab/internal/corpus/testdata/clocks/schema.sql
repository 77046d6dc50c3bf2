CREATE TABLE orders (id text PRIMARY KEY, balance int DEFAULT 100, shipped boolean DEFAULT false);
CREATE TABLE copies (id text PRIMARY KEY, balance int);
CREATE TABLE shipments (id text);
