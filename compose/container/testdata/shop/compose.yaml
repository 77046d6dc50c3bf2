# The database has no health check, and fills itself before it takes connections.
services:
  worker:
    image: ${MQLAB_IMAGE_PYTHON}
    command: [python3, worker.py]
    working_dir: /app
    cap_drop: [NET_RAW]
    read_only: true
    mem_limit: 32m
    volumes: ["./worker:/app:ro", "./latest.txt:/latest.txt"]
    depends_on:
      db: {condition: service_started}
      job: {condition: service_completed_successfully}
      rabbitmq: {condition: service_started}
  job:
    build: {context: job, args: {IMAGE: "${MQLAB_IMAGE_PYTHON}"}}
  db:
    image: ${MQLAB_IMAGE_POSTGRES}
    user: postgres
    environment: {POSTGRES_PASSWORD: only-for-this-example}
    command:
      - bash
      - -ec
      - |
        [ -z "${BROKEN:-}" ] || { echo the disk is broken && exit 7; }
        initdb --no-sync -D /tmp/data -A scram-sha-256 --pwfile <(echo "$$POSTGRES_PASSWORD")
        echo 'host all all all scram-sha-256' >>/tmp/data/pg_hba.conf
        postgres --single -D /tmp/data postgres <<END
        CREATE TABLE orders (id text PRIMARY KEY, amount int NOT NULL)
        CREATE TABLE totals AS SELECT 'sales' AS name, 0 AS amount
        END
        exec postgres -D /tmp/data -h '*' -p 5433 -k /tmp
  rabbitmq:
    image: 127.0.0.1:1/rabbitmq:4 # cannot be pulled
