# The commands for the scripts in cases.yaml. A script runs in a copy of its folder.
# The runner sets TESTDATA, MQLAB and LIMIT (seconds), and passes further flags for mqlab as arguments.
set -eu
flags=("$@") cleanup=
trap 'set +e; eval "$cleanup"' EXIT
at_exit() { cleanup="$1; $cleanup"; }

# need PART... installs parts of setup.sh.
need() { TOOLS=$("$TESTDATA/setup.sh" "$@"); }
need python
PATH=$TOOLS/python/bin:$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -1):$PATH:/usr/sbin
PATH=$PATH:$TOOLS/../mongodb/bin:$TOOLS/../moto/bin
export PYTHONPATH=$TESTDATA/common PYTHONUNBUFFERED=1 PYTHONDONTWRITEBYTECODE=1 NODE_PATH=$TOOLS/node/node_modules
export MQLAB_STATE=$PWD/state MQLAB_BROKER= NO_PROXY='*' no_proxy='*' BUG=
: "${BROKER:=simulated}"

# mqlab leaves its report, its exit code and its times for the runner.
mqlab() {
  local code=0 arguments=("${@:2}") TIMEFORMAT='%R %U %S' LC_NUMERIC=C
  drop_probes "${@:2}"
  { time timeout --foreground -s INT -k 40 "$LIMIT" "$MQLAB" "$1" --json report.json "${flags[@]}" "${arguments[@]}" 2>&1; } 2>times ||
    code=$?
  echo $code >exit-code
}

# A case runs without its probes, unless it sets KEEP_PROBES.
drop_probes() {
  [ -z "${KEEP_PROBES:-}" ] || return 0
  arguments=()
  while [ $# -gt 0 ]; do
    if [ "$1" = --probe ]; then shift; else arguments+=("$1"); fi
    shift
  done
}
rabbitmq() { mqlab test --broker "rabbitmq=$BROKER" --env 'AMQP=${broker.url}' "$@"; }
kafka() { mqlab test --broker "kafka=$BROKER" --env 'KAFKA=${broker.host}:${broker.port}' "$@"; }
# lab FILE runs a saved test.
lab() { mqlab run "$1" --broker "$BROKER"; }
ORDER='{"id": "order-{n}"}'

# compile FILE compiles a Java program with the libraries of pom.xml. JAVA then starts a class.
compile() {
  need java
  export CLASSPATH=".:$TOOLS/java/target/dependency/*"
  javac -proc:none -parameters -d . "$1"
}
JAVA='java -XX:TieredStopAtLevel=1'

# serve PORT COMMAND... runs a server until the script ends. The runner sets the variables *_PORT.
serve() {
  "${@:2}" >"server-$1.log" 2>&1 &
  at_exit "kill $!; wait $!"
  local deadline=$((SECONDS + 120))
  until (: >"/dev/tcp/127.0.0.1/$1") 2>/dev/null; do
    kill -0 $! && [ $SECONDS -lt $deadline ] || { echo "$2 has not opened its port" && cat "server-$1.log" && exit 1; }
    sleep 0.1
  done
}

# mock_provider replaces the payment provider of start_sinks, because the sandbox refuses that server.
mock_provider() { flags+=(--mock "127.0.0.1:$PSP_PORT"); }
start_sinks() { serve "$SMTP_PORT" python -m sinks; }

# start_postgres [tls] starts a server that mqlab takes for the user's own, and applies schema.sql.
export PG=postgres://app@127.0.0.1:$DB_PORT/postgres JDBC=jdbc:postgresql://127.0.0.1:$DB_PORT/postgres?user=app
start_postgres() {
  local data as options="-F -h 127.0.0.1 -p $DB_PORT -k ''"
  data=$(mktemp -d) as="env -C $data"
  if [ "$(id -u)" = 0 ]; then
    chown postgres "$data"
    as+=" setpriv --reuid postgres --regid postgres --clear-groups"
  fi
  at_exit "$as pg_ctl -s -D . -m immediate stop; rm -rf $data"
  $as initdb -N -A trust -U app -E UTF8 -D . >/dev/null
  if [ "${1:-}" = tls ]; then
    $as openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=localhost \
      -keyout server.key -out server.crt
    options+=" -l"
  fi
  $as pg_ctl -s -w -D . -l server.log -o "$options" start
  [ ! -f schema.sql ] || sql -f schema.sql
}
sql() { psql -XAtq -v ON_ERROR_STOP=1 "$PG" "$@"; }

# start_mariadb starts a server with the table shop.seen.
start_mariadb() {
  mkdir data
  at_exit 'rm -r data'
  serve "$DB_PORT" mariadbd --no-defaults --user="$(id -un)" --datadir="$PWD/data" --tmpdir="$PWD" --socket=socket \
    --bind-address=127.0.0.1 --port="$DB_PORT" --skip-grant-tables --innodb-log-file-size=8M
  mariadb --no-defaults -h127.0.0.1 -P"$DB_PORT" -e 'CREATE DATABASE shop; CREATE TABLE shop.seen (id varchar(64) PRIMARY KEY)'
}

# start_production [tls] starts the servers around a service.
start_production() {
  mkdir logs
  export OTLP=http://127.0.0.1:$OTLP_PORT
  start_postgres "$@"
  start_sinks
}
