CREATE TABLE orders (id text PRIMARY KEY);
CREATE TABLE shipments (id text PRIMARY KEY);
CREATE TABLE invoices (id text PRIMARY KEY, vat_cents int);
CREATE TABLE seen (id text PRIMARY KEY);
CREATE TABLE wallets (customer text PRIMARY KEY, cents int);
CREATE TABLE accounts (id text PRIMARY KEY, orders bigint);
