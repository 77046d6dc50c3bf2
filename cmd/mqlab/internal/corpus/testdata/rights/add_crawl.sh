# Usage: add_crawl.sh NAME. Stores a row and adds its task, as a client in another language would.
set -e
key=$(psql -XAtq "$PG" -c "INSERT INTO crawls VALUES (md5('$1')::uuid, '$1', false) ON CONFLICT DO NOTHING" -c "SELECT md5('$1')::uuid")
body=$(printf '[["%s"], {}, {}]' "$key" | base64 -w0)
read -r task </proc/sys/kernel/random/uuid
redis-cli -p "$REDIS_PORT" -x LPUSH celery <<END
{"body": "$body", "content-encoding": "utf-8", "content-type": "application/json", "headers": {"task": "crawl", "id": "$task"},
 "properties": {"delivery_info": {"exchange": "", "routing_key": "celery"}, "body_encoding": "base64", "delivery_tag": "$task"}}
END
