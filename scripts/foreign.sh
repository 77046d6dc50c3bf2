#!/usr/bin/env bash
# Kills small consumers, written as their clients' tutorials have them, on the real
# brokers, and writes what became of the messages into labs/FOREIGN.md. With words as
# arguments only the clients with one of them in their name, and no file. It needs
# Python with venv, Node with npm, Java with Maven, and Go; what is missing is
# left out. It gets the clients from their registries.
set -euo pipefail
cd "$(dirname "$0")/.."

root=$PWD
programs=$root/cmd/mqlab/testdata/foreign
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
go build -o "$work/mqlab" ./cmd/mqlab
cp "$programs"/* "$work"

only=${*:-.}
only=${only// /|}

# row CLIENT KIND FLAG... -- COMMAND...: one line of the table.
row() {
  local client=$1 kind=$2 message=(--message 'task-{n}')
  shift 2
  if ! grep -qE "$only" <<<"$client"; then return 0; fi
  if [[ " $* " == *' --send '* ]]; then message=(); fi
  rm -f "$work/done.txt"
  (cd "$work" && ./mqlab test "${message[@]}" --probe 'exec: cat done.txt 2>/dev/null || true' "$@" "$kind" >out.txt 2>err.txt) || true
  if ! grep -qE '^baseline run .* once, ' "$work/out.txt"; then
    echo "left out: $client, $kind: $(cat "$work/out.txt" "$work/err.txt" | head -3 | tr '\n' ' ')" >&2
    return 0
  fi
  awk -v client="$client" -v kind="$kind" '
    function put(column, word) { if (word !~ /^(not|warning)$/ && (cell[column] == "" || cell[column] == "once")) cell[column] = word }
    /^(SAFE|NOT SAFE|INCONCLUSIVE)/ { print client ", " kind ": " $0 >"/dev/stderr"; next }
    /^(baseline run|To fix)/ { next }
    {
      word = tolower($0); sub(/^([^ ]+ )+ +/, "", word); sub(/[ :].*/, "", word)
      if (/^on delivery/) put(1, word)
      else if (/^before the ack/) put(3, word)
      else if (/^before /) put(2, word)
      else if (/^after the ack/) put(4, word)
      else if (/^SIGTERM/) put(5, word)
      else if (/^connection cut/) put(6, word)
    }
    END {
      printf "| %s | %s |", client, kind
      for (i = 1; i <= 6; i++) printf " %s |", cell[i] == "" ? "-" : cell[i] == "once" ? "once" : "**" cell[i] "**"
      print ""
    }' "$work/out.txt" >>"$work/table.md"
}

version() { "$work/venv/bin/pip" show "$1" | sed -n 's/^Version: //p'; }
node_version() { (cd "$work" && node -p "JSON.parse(fs.readFileSync('node_modules/$1/package.json')).version"); }
# jar NAME: that of a client, from the folders of the brokers or the current one.
jar() { ls "${XDG_CACHE_HOME:-$HOME/.cache}"/mqlab/*/lib/"$1"-[0-9]*.jar spring/"$1"-[0-9]*.jar 2>/dev/null | tail -1; }
jar_version() { jar "$1" | sed 's/.*-\(.*\)\.jar/\1/'; }

kafka=(--topic tasks --group workers --broker kafka=real)
cd "$work"
if python3 -m venv venv && venv/bin/pip install -q pika celery confluent-kafka kafka-python pulsar-client; then
  python=$work/venv/bin/python
  for kind in naive right; do
    row "pika $(version pika)" $kind --queue tasks --broker real -- "$python" pika_consumer.py
    row "celery $(version celery)" $kind --queue celery --broker real --send "$python celery_consumer.py send task-{n}" -- "$python" celery_consumer.py
    row "confluent-kafka $(version confluent-kafka)" $kind "${kafka[@]}" -- "$python" confluent_consumer.py
    row "kafka-python $(version kafka-python)" $kind "${kafka[@]}" -- "$python" kafka_python_consumer.py
    row "pulsar-client $(version pulsar-client)" $kind --topic tasks --group workers --broker pulsar=real -- "$python" pulsar_consumer.py
  done
fi
if npm install --silent --no-fund amqplib kafkajs >/dev/null; then
  for kind in naive right; do
    row "amqplib $(node_version amqplib)" $kind --queue tasks --broker real -- node amqplib_consumer.js
    row "kafkajs $(node_version kafkajs)" $kind "${kafka[@]}" -- node kafkajs_consumer.js
  done
fi
kafka_jars=$(dirname "$(jar kafka-clients)")
rocketmq_jars=$(dirname "$(jar rocketmq-client)")
if mvn -q -B dependency:copy-dependencies -DoutputDirectory=spring && javac -cp "spring/*:$kafka_jars/*:$rocketmq_jars/*" ./*.java; then
  for kind in naive right; do
    row "spring-rabbit $(jar_version spring-rabbit)" $kind --queue tasks --broker real -- java -cp "spring/*:." SpringConsumer
    row "kafka-clients $(jar_version kafka-clients)" $kind "${kafka[@]}" -- java -cp "$kafka_jars/*:." KafkaClientsConsumer
    row "rocketmq-client $(jar_version rocketmq-client)" $kind --topic tasks --group workers --broker rocketmq=real -- java -cp "$rocketmq_jars/*:." RocketConsumer
  done
fi
mkdir watermill && mv watermill_consumer.go watermill/main.go
if (cd watermill && go mod init watermill && go mod tidy && go build -o consumer .) 2>build.txt; then
  for kind in naive right; do
    row "watermill-amqp $(cd watermill && go list -m -f '{{.Version}}' github.com/ThreeDotsLabs/watermill-amqp/v3)" $kind \
      --queue tasks --broker real --header '_watermill_message_uuid=task-{n}' -- watermill/consumer
  done
fi
cd "$root"

if [ "$only" != . ]; then sort "$work/table.md"; exit; fi
{
  cat <<'TEXT'
# Popular clients under `mqlab test`

Each consumer appends a line to a file. The naive consumer acknowledges as the first page of its client's tutorial does. The right consumer
acknowledges after the work and skips a message that is in the file. `scripts/foreign.sh` wrote this table on the real brokers, from the programs in
[cmd/mqlab/testdata/foreign](../cmd/mqlab/testdata/foreign).

"At its writes" means before each write; a crash after the last write is "before the ack". A dash means that the program has no such moment.
Celery acknowledges while its worker runs, so its cells can differ from run to run. By default, confluent-kafka commits by a timer
every message that the program has received, finished or not.

| client | | on delivery | at its writes | before the ack | after the ack | SIGTERM | connection cut |
|---|---|---|---|---|---|---|---|
TEXT
  sort "$work/table.md"
} >labs/FOREIGN.md
cat labs/FOREIGN.md
