CREATE TABLE parcels (id serial PRIMARY KEY, code text UNIQUE);
CREATE TABLE scans (id serial PRIMARY KEY, parcel int REFERENCES parcels);
