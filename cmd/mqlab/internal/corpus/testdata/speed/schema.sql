CREATE TABLE reservations (order_id text PRIMARY KEY, created_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE holds (seat int PRIMARY KEY, expires_at timestamptz NOT NULL);
CREATE TABLE dashboard (id int PRIMARY KEY, reserved int NOT NULL, updated_at timestamptz);
INSERT INTO dashboard VALUES (1, 0);
