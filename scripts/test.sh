#!/usr/bin/env bash
# Runs the linters, the Go tests, a few cases of the corpus, all labs on native brokers, some pages in a browser,
# and two labs and a few services in containers.
# Run scripts/install-brokers.sh first. MQLAB_TEST=full adds the race detector
# and the steps marked "full". MQLAB_TEST_ROUNDS=N repeats each lab. Without a container
# engine, the container steps are skipped, or fail if MQLAB_REQUIRE_DOCKER=1.
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/engine.sh
work=$(mktemp -d -t mqlab.XXXXXX)
mqlab=$work/mqlab
trap 'set +e; "$mqlab" broker down; stop_engine; kill $(jobs -p) 2>/dev/null; rm -rf "$work"' EXIT
unset MQLAB_BROKER
export MQLAB_STATE=$work/state MQLAB_TEST_BINARY=$mqlab CGO_ENABLED=0 GOGC=400
export GORACE="atexit_sleep_ms=0 suppressions='$PWD/scripts/races'"
products=$(dirname compose/*/compose.yml | xargs -n1 basename)
full= failed= limit=40m
declare -A running
if [ "${MQLAB_TEST:-}" = full ]; then full=1 limit=2h; fi

step() { printf '\n== %s (at %d s)\n' "$1" $SECONDS && "${@:2}" || failed+=$'\n'"FAILED: $1"; }
# beside runs a step in the background, until collect prints it.
beside() { "${@:2}" >"$work/$1.log" 2>&1 & running[$1]=$!; }
collect() { step "$1" wait "${running[$1]}"; cat "$work/$1.log"; }
full() { [ -z "$full" ] || "$@"; }
# logged NAME COMMAND keeps a copy of the output, for the summary at the end.
logged() { "${@:2}" 2>&1 | tee -a "$work/$1.log"; }
go_test() { logged test go test -count=1 -vet=off -timeout $limit "$@"; }
race_test() { CGO_ENABLED=${full:-0} go_test ${full:+-race} "$@"; }
# These two start thousands of short processes, which are cheapest with a single thread each.
cli_test() { go_test -exec 'env GOMAXPROCS=1' -parallel 4 "$@"; }
labs() { GOMAXPROCS=${threads-1} logged labs "$mqlab" run "$@" --repeat "${MQLAB_TEST_ROUNDS:-1}" --parallel 4 --runs "$work/runs"; }
corpus() { logged corpus "$work/corpus" -mqlab "$mqlab" "$@"; }
few_cases() {
  local code=0
  corpus put-and-named-key timer-books-again ${full:+stock-right check-then-insert finally-ack-upsert streams-timed-ack \
    timer-counts-ticks recovery-marks-first two-sweepers-take-one-row zombie-after-cut} || code=1
  BROKER=native full corpus readme-example kafka-commit-covers-the-batch -- --fail-fast && return $code
}
loopback_only() { local status && status=$("$mqlab" broker status) && echo "$status" && [[ $status != *"all interfaces"* ]]; }
address() { sed -n 's/\\u0026/\&/g; s/.*"address":"\([^"]*\)".*/\1/p' "$MQLAB_STATE/kept/$1.json"; }
# The transcript in brokers/standin/amqp is left out: it records version 3.10, which the simulated broker imitates.
on_rabbitmq4() (
  export MQLAB_TEST_BROKER_RABBITMQ
  trap '"$mqlab" broker down' EXIT
  scripts/rabbitmq4.sh "$mqlab" broker up rabbitmq --broker native || exit
  MQLAB_TEST_BROKER_RABBITMQ=$(address rabbitmq) code=0
  go_test -p 1 -skip '/ten-thousand|//ten-thousand' ./brokers/rabbitmq/... || code=1
  cli_test -run 'TestTraps|TestKillAtMoments/rabbitmq' ./cmd/mqlab || code=1
  logged labs scripts/rabbitmq4.sh "$mqlab" run 'rabbitmq/*' --broker native --parallel 4 --runs "$work/runs4" && exit $code
)
# begin_containers builds the images and starts the tests of containers, if there is an engine.
begin_containers() {
  local images=(rabbitmq ryuk mqlab python postgres)
  local tests='^TestRealEngineService(IsComparedWithAReference|InVirtualMachine|KeepsToItself|LeavesTheUsersFoldersAlone)$'
  if [ -n "$full" ]; then images=() tests=^TestRealEngine; fi
  start_engine "$work" || return 0
  step "images" export_images "${images[@]}"
  MQLAB_TEST_CONTAINERS=1 beside "go test: containers" cli_test -run "$tests" ./compose/container
}
# causes names the tests, cases and labs that have failed, because a CI system may show only the last lines.
causes() {
  grep -ash -A2 -E '^ *--- FAIL|^panic' "$work/test.log" || true
  grep -ash -A1 -E '^(WRONG|FIXED|BROKEN) ' "$work/corpus.log" || true
  grep -ashE '^(FAIL|INCONCLUSIVE|ERROR) \S+ #' "$work/labs.log" || true
}

unmount_leftovers
go build -o "$work" ./cmd/mqlab ./cmd/mqlab/internal/corpus
full env CGO_ENABLED=1 go build -race -o "$mqlab-race" ./cmd/mqlab
beside lint timeout 2h nice -n 19 scripts/lint.sh # uses the CPU while the tests wait

# The real programs of servicetest are sensitive to timing, so no other test or broker may run beside them.
MQLAB_TEST_LOAD=$full step "go test: the engine" race_test ./servicetest
designs='^Test(Score|DesignsAsPrograms)$' # would starve the other tests of their package
full step "go test: all designs" cli_test -run "$designs" ./cmd/mqlab
# The race detector adds 0.1 s per process, and the runner is the same for every broker.
threads= mqlab=$mqlab-race full step "labs: simulated, race detector" labs 'rabbitmq/*' --broker simulated
full step "labs: simulated" labs $(printf '%s/*\n' $products | grep -v rabbitmq) --broker simulated

for p in $products; do
  step "start $p" "$mqlab" broker up "$p" --broker native
  full export "MQLAB_TEST_BROKER_${p^^}=$(address "$p")" # the Go tests then also use the real broker
done
step "status: every port is on 127.0.0.1" loopback_only
beside "go test: the manual" race_test -parallel 4 ./docs/examples # mostly waits
full wait $! || true # all guides together would starve the other tests; collect reports the result
step "go test: cmd/mqlab" cli_test -skip "$designs" ./cmd/mqlab
beside "corpus: a few cases" few_cases
step "go test: other packages" race_test -p 3 -parallel 4 -skip '/ten-thousand|//ten-thousand' $(go list ./... | grep -vE '/(cmd/mqlab|servicetest|docs/examples)$')
# On a real broker, a single queue type or subscription type covers the driver.
many='Conformance/ten-thousand|Conformance/(quorum|exclusive)/ten-thousand|Conformance$/shared/ten-thousand'
GOMAXPROCS=1 full step "go test: 10,000 messages" go_test -p 2 -run "$many" $(printf './brokers/%s\n' $products)
[ -n "$full" ] || begin_containers # beside the labs, which mostly wait
step "labs: native" labs '*/*' --broker native
collect "go test: the manual"
step "stop the brokers" "$mqlab" broker down
full step "RabbitMQ 4: Go tests and labs" on_rabbitmq4
full step "arm64: a whole test" scripts/arm64.sh example # beside other steps, its program cannot start in time
full beside "arm64: the tracer" scripts/arm64.sh tracer # needs only one core
pages=("$work"/runs/rabbitmq/{basic,confirm-lost,poison-kills,unroutable}/latest)
if [ -n "$full" ]; then pages=("$work"/runs/rabbitmq/*/latest); fi
beside "pages in a browser" scripts/pages.sh check "${pages[@]}"

full begin_containers
if [ -n "${running[go test: containers]:-}" ]; then
  collect "go test: containers"
  if [ -n "$full" ]; then patterns=('*/*'); else patterns=(rabbitmq/basic rabbitmq/consumer-crash); fi
  step "labs: containers" labs "${patterns[@]}" --broker container
else
  step "containers: skipped, no engine" test "${MQLAB_REQUIRE_DOCKER:-}" != 1
fi

collect "corpus: a few cases"
collect "pages in a browser"
full collect "arm64: the tracer"
collect lint
step "results of go test" grep -aE '^(ok|FAIL|---|\?|panic)' "$work/test.log"
if [ -n "$failed" ]; then step "causes" causes && echo "$failed" && exit 1; fi
