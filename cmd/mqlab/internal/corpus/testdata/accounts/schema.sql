CREATE TABLE payments (id text PRIMARY KEY, state text);
CREATE TABLE bookings (id text);
CREATE TABLE reports (id int PRIMARY KEY, n int);
INSERT INTO reports VALUES (1, 0);
