CREATE TABLE sales (id text);
