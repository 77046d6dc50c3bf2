framework='DBOS 3.9.0'
product='A webhook starts a workflow of two transactions in PostgreSQL.'
server=postgres
packages=(pip dbos==3.9.0)
setup='psql --username postgres --command "CREATE TABLE paid (id text); CREATE TABLE shipped (id text)"'
request='POST http://127.0.0.1:PORT/orders'
command=(python3 ./shop.py)
faults=(--retry --ignore 'dbos.*')
