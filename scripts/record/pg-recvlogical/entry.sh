framework='pg_recvlogical of PostgreSQL 15.18'
product='A replication slot goes to a file.'
server='postgres wal_level=logical'
packages=(apt postgresql-15)
setup="psql --username postgres --command 'CREATE TABLE outbox (payload text)' --command \"SELECT pg_create_logical_replication_slot('relay', 'test_decoding')\""
send="psql --username postgres --command \"INSERT INTO outbox VALUES ('task-{n}')\""
command=(/usr/lib/postgresql/15/bin/pg_recvlogical --dbname postgres://postgres@127.0.0.1:5432/postgres --slot relay --start --file done.txt)
faults=(--allow duplicated)
