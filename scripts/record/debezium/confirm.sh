#!/usr/bin/env bash
# Shows the torn offset file without mqlab: strace kills the engine at its sixth write to the file.
set -euo pipefail
app=$(dirname "$(readlink -f "$0")")
# The space after the address makes pg_virtualenv quote it.
[ "${1:-}" = inside ] || exec pg_virtualenv -t -o wal_level=logical -o "listen_addresses=127.0.0.1 " "$app/confirm.sh" inside
cd "$(mktemp -d)"

touch done.txt
psql --quiet --command "CREATE TABLE outbox (id serial PRIMARY KEY, payload text); INSERT INTO outbox VALUES (1, 'task-1')"
cat "$app/relay.properties" - >relay.properties <<END
database.port=$PGPORT
database.user=$PGUSER
database.password=$PGPASSWORD
END
relay=(java -XX:TieredStopAtLevel=1 -cp "$app:$app/lib/*" Relay relay.properties)

timeout 120 strace --follow-forks --output strace.txt --trace-path "$PWD/offsets.dat" --trace write --inject write:signal=KILL:when=6 \
  "${relay[@]}" >killed.txt 2>&1 || true
echo "offsets.dat has $(wc -c <offsets.dat) bytes"
for start in 1 2; do
  timeout 60 "${relay[@]}" >start.txt 2>&1 || echo "start $start ends with status $?"
  grep --max-count 1 StreamCorruptedException start.txt
done
