#!/usr/bin/env bash
# Tests everything: format, lint, vulnerabilities, go test with the race detector, and
# every lab on the embedded brokers and on the real ones, as processes and in
# containers. It needs Go and a C compiler (for -race). As root on
# Debian it installs RabbitMQ, PostgreSQL, Java and Maven, with Maven the other brokers, and a
# container engine, which it starts and ends; elsewhere it says what it leaves out.
# With MQLAB_REQUIRE_DOCKER=1 it fails where no engine can run.
set -euo pipefail
cd "$(dirname "$0")/.."

cache=${XDG_CACHE_HOME:-$HOME/.cache}/mqlab
lint_version=v2.15.0
rounds=${MQLAB_TEST_ROUNDS:-1}
work=$(mktemp -d -t mqlab.XXXXXX)
export MQLAB_STATE=$work/state
boxed=$work/boxed # the state of what runs in containers: the kept native brokers are not theirs
export GORACE="atexit_sleep_ms=0 suppressions='$PWD/scripts/races'" # each process would sleep for a second before it ends
export GOGC=400 # the tests start thousands of short processes, and none needs much memory
export GOFLAGS="${GOFLAGS:-} -ldflags=-w" # a debugger's tables take more than half of a linker's time
export CGO_ENABLED=0 # but for the race detector, so that the packages are built twice and not three times
unset MQLAB_BROKER
products=$(dirname compose/*/compose.yml | xargs -n1 basename)

policy=
engine=
finish() {
  for job in $(jobs -p); do
    if [ "$job" != "$engine" ]; then kill -- "-$job" 2>/dev/null || true; fi
  done
  if [ -n "$policy" ]; then rm -f "$policy"; fi
  if [ -x "$work/mqlab" ]; then
    for p in $products; do "$work/mqlab" broker down "$p" >/dev/null 2>&1 || true; done
    MQLAB_STATE=$boxed "$work/mqlab" broker down rabbitmq >/dev/null 2>&1 || true
  fi
  if [ -n "$engine" ]; then
    kill "$engine" 2>/dev/null || true # its containers end with it
    wait "$engine" 2>/dev/null || true
    # It leaves the names of its network namespaces mounted.
    awk -v work="$work/" 'index($2, work) == 1 {print $2}' /proc/mounts | xargs -r umount || true
  fi
  rm -rf "$work"
}
trap finish EXIT
set -m # a part beside the others is a process group, which finish can end

# part NAME COMMAND...: one part of the test; its time is told at the end.
part() {
  local from=$SECONDS
  printf '\n== %s\n' "$1"
  "${@:2}"
  printf '%5d s  %s\n' $((SECONDS - from)) "$1" >>"$work/times"
}
# beside JOB COMMAND...: runs while others do. `join JOB` waits for it and shows what it
# said.
beside() {
  "${@:2}" >"$work/$1.out" 2>&1 &
  echo $! >"$work/$1.pid"
}
# yielding COMMAND...: what only computes gives way to what has to be in time.
yielding() {
  renice -n 10 "$BASHPID" >/dev/null
  "$@"
}
join() {
  local code=0
  wait "$(cat "$work/$1.pid")" || code=$?
  cat "$work/$1.out"
  return $code
}

left_out() { echo "- $*" >>"$work/left_out"; }

# address PRODUCT: that of a kept broker.
address() { sed -n 's/\\u0026/\&/g; s/.*"address":"\([^"]*\)".*/\1/p' "$MQLAB_STATE/kept/$1.json"; } # JSON writes & as \u0026

# install PACKAGE...: without starting the service that comes with it.
install() {
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then return 1; fi
  # policy-rc.d keeps a package's service from starting; finish removes ours.
  if [ ! -e /usr/sbin/policy-rc.d ]; then
    policy=/usr/sbin/policy-rc.d
    printf '#!/bin/sh\nexit 101\n' >$policy && chmod +x $policy
  fi
  { apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends "$@"; } >"$work/apt.log" 2>&1 ||
    { tail -5 "$work/apt.log" && return 1; }
}

packages() {
  if [ ! -x /usr/lib/rabbitmq/bin/rabbitmq-server ] && [ -z "${RABBITMQ_HOME:-}" ] && ! command -v rabbitmq-server >/dev/null; then
    install rabbitmq-server || echo "no rabbitmq-server can be installed"
  fi
  if ! command -v python3 >/dev/null; then install python3 || left_out "the gate's client in Python: it cannot be installed"; fi
  if ! command -v node >/dev/null; then install nodejs || left_out "tracing of Node: it cannot be installed"; fi
  if ! compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null; then
    install postgresql || left_out "probes of PostgreSQL: it cannot be installed"
  fi
  if ! command -v redis-server >/dev/null; then install redis-server || left_out "markers in a real Redis: it cannot be installed"; fi
  if [ ! -x "${JAVA_HOME:-/nowhere}/bin/javac" ] && ! command -v javac >/dev/null; then
    install openjdk-17-jdk-headless || echo "no Java can be installed"
  fi
  if ! command -v mvn >/dev/null; then
    install maven || echo "no Maven can be installed"
  fi
}

format() {
  local unformatted
  unformatted=$(gofmt -l .)
  if [ -n "$unformatted" ]; then echo "gofmt would change: $unformatted" && return 1; fi
}

linters() {
  GOOS=darwin go vet ./...
  local lint=$cache/bin/golangci-lint-$lint_version
  if [ ! -x "$lint" ]; then
    mkdir -p "$cache/bin"
    if GOBIN=$work/bin go install "github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$lint_version" >"$work/lint.log" 2>&1; then
      mv "$work/bin/golangci-lint" "$lint"
    else
      tail -3 "$work/lint.log"
      left_out "golangci-lint: it could not be built"
    fi
  fi
  if [ -x "$lint" ]; then "$lint" run --allow-parallel-runners ./...; else go vet ./...; fi # go vet is a part of it
  if ! GOBIN=$work/bin go install golang.org/x/vuln/cmd/govulncheck@v1.1.4 >"$work/vuln.log" 2>&1; then
    left_out "govulncheck: it could not be built"
  # What asks about the modules alone is quick, and says whether the database can be reached.
  elif "$work/bin/govulncheck" -C cmd/mqlab -scan module >"$work/vuln.log" 2>&1 ||
    { grep -q 'Vulnerability #' "$work/vuln.log" && "$work/bin/govulncheck" ./... >"$work/vuln.log" 2>&1; }; then echo "no vulnerabilities"
  elif grep -q 'Vulnerability #' "$work/vuln.log"; then cat "$work/vuln.log" && return 1
  else left_out "govulncheck: $(tail -1 "$work/vuln.log")"; fi
}

install_brokers() {
  for p in $products; do "$work/mqlab" broker install "$p" || true; done # one that is not there does not start either
}

native=()
real_brokers() {
  for p in $products; do
    if "$work/mqlab" broker up "$p" --broker native; then
      native+=("$p")
      # The suites of the drivers run on these as well.
      export "MQLAB_TEST_BROKER_${p^^}=$(address "$p")"
    else
      left_out "everything on the real $p: see above"
    fi
  done
  "$work/mqlab" broker status
  "$work/mqlab" doctor
}

# start_engine starts an engine with data and a socket of its own, unless one is
# named or answers already.
start_engine() {
  if command -v docker >/dev/null && docker version >/dev/null 2>&1; then return 0; fi
  if [ -n "${DOCKER_HOST:-}" ]; then echo "nothing answers at $DOCKER_HOST" && return 1; fi
  if ! command -v dockerd >/dev/null || ! command -v iptables >/dev/null; then
    install docker.io iptables || return 1
  fi
  if [ "$(id -u)" != 0 ]; then echo "an engine is started by root only" && return 1; fi
  # What is mounted of a run that was killed keeps the addresses that containers get now.
  awk '$2 ~ "/mqlab[.][^/]*/engine(.run)?(/|$)" {print $2}' /proc/mounts | sort -r | while read -r left; do
    kill -0 "$(cat "${left%%/engine*}/engine.pid" 2>/dev/null)" 2>/dev/null || umount "$left"
  done
  # The images stay in the cache, which one run at a time can use.
  local data=$cache/engine
  mkdir -p "$cache" && exec {lock}>"$cache/engine.lock"
  flock -n "$lock" || data=$work/engine
  export DOCKER_HOST=unix://$work/engine.sock
  dockerd --data-root "$data" --exec-root "$work/engine.run" --pidfile "$work/engine.pid" -H "$DOCKER_HOST" >"$work/engine.log" 2>&1 &
  engine=$!
  until docker version >/dev/null 2>&1; do
    if ! kill -0 "$engine" 2>/dev/null; then engine= && unset DOCKER_HOST && tail -3 "$work/engine.log" && return 1; fi
    sleep 0.2
  done
  docker system prune -f --volumes >/dev/null # what a killed run has left
}
no_containers() {
  left_out "everything in containers: see above"
  if [ "${MQLAB_REQUIRE_DOCKER:-}" = 1 ]; then echo "MQLAB_REQUIRE_DOCKER is set" && exit 1; fi
}
containers=
container_engine() {
  if start_engine && scripts/images.sh >"$work/images.out"; then containers=1; else no_containers; fi
}

# Each of many processes gets one processor: it then does not look for work on the others.
run_labs() { GOMAXPROCS=${processors-1} "${mqlab:-$work/mqlab}" run "$@" --repeat "$rounds" --parallel 4 --runs "$work/runs"; }
# The roles, the runner and the judge are the same for each product, and the drivers have
# tests of their own with the race detector: each process costs a tenth of a second with it.
embedded_labs() {
  processors= mqlab=$work/mqlab-race run_labs 'rabbitmq/*' --broker embedded
  # shellcheck disable=SC2046,SC2086
  run_labs $(printf '%s/*\n' $products | grep -v rabbitmq) --broker embedded
}

go_test() { go test -count=1 -timeout 40m "$@" 2>&1 | tee -a "$work/test.log"; }
program_test() { go_test -exec 'env GOMAXPROCS=1' -parallel 4 "$@" "$program"; }
race_test() { CGO_ENABLED=1 go_test -race "$@"; }

compile_race() {
  CGO_ENABLED=1 go build -race -o "$work/mqlab-race" ./cmd/mqlab
  CGO_ENABLED=1 go list -race -test -deps -export ./... >/dev/null # go build would link the other programs too
}

# The race detector costs each of the program's 10,000 processes a tenth of a second: it
# watches the labs, which run the same code, and every other package.
program=github.com/mqlab/mqlab/cmd/mqlab
consumertest=$program/consumertest # its tests need processors in time, so they run alone
drivers=$(printf 'github.com/mqlab/mqlab/brokers/%s\n' $products)
race_drivers() {
  # Two at a time would starve the program's tests. 10,000 messages are for what counts or
  # leaks, not for races.
  race_test -p 1 -skip '/ten-thousand|//ten-thousand' "$@"
}
many_messages() {
  # Of a real broker one kind of queue or subscription is enough: the driver is the same.
  # One thread, as each message waits for the answer to the one before.
  # shellcheck disable=SC2086
  GOMAXPROCS=1 go_test -p 2 -run 'Conformance/ten-thousand|Conformance/(quorum|exclusive)/ten-thousand|Conformance$/shared/ten-thousand' $drivers
}
race_others() {
  # shellcheck disable=SC2046
  race_test $(go list ./... | grep -vxF "$program"$'\n'"$consumertest"$'\n'"$drivers")
}

computing() {
  part "every lab, embedded" embedded_labs
  part "golangci-lint, go vet, govulncheck" linters
  part "go test -race: every other package" race_others
}

in_containers() (
  # shellcheck source=/dev/null
  . <(grep '^export MQLAB_IMAGE_' "$work/images.out") # for these alone: the others would take containers too
  export MQLAB_TEST_CONTAINERS=1 MQLAB_STATE=$boxed
  part "in containers: $1" "${@:2}"
)
labs_in_containers() {
  run_labs '*/*' --broker container
  # mqlab's own image, against a URL
  "$work/mqlab" broker up rabbitmq --broker container
  docker run --rm --network host mqlab-local/mqlab:latest run rabbitmq/basic --broker "$(address rabbitmq)"
  "$work/mqlab" broker down rabbitmq
}

part "gofmt" format
part "rabbitmq-server, Python, Node, databases, Java, Maven" packages
part "build" go build -o "$work/mqlab" ./cmd/mqlab
part "the real brokers: install" install_brokers
part "build with the race detector" compile_race # beside tests the compiler would starve them of processors
beside computing yielding computing # while the tests in containers mostly wait
part "a container engine, images" container_engine
if [ -n "$containers" ]; then
  in_containers "the program's tests" program_test -run '^TestBoxed'
  in_containers "every lab" labs_in_containers
fi
join computing
verdicts='^Test(Score|DesignsAsPrograms)$' # they start 4,000 processes, which starve other tests
beside verdicts part "the verdicts on the designs" program_test -run "$verdicts"
part "the real brokers: start" real_brokers # not before: idle ones take processors
beside messages yielding part "go test: the drivers with 10,000 messages" many_messages
if [ ${#native[@]} -gt 0 ]; then part "every lab, native" run_labs "${native[@]/%//*}" --broker native; fi
join verdicts
last=${drivers##*$'\n'} # by itself, the line of the drivers would be the longest by far
# shellcheck disable=SC2086
beside drivers part "go test -race: the drivers" race_drivers ${drivers%"$last"}
part "go test: the program" program_test -skip "$verdicts"
part "go test -race: the last driver" race_drivers "$last"
join messages
join drivers
MQLAB_TEST_LOAD=1 part "go test -race: the engine of mqlab test" race_test "$consumertest"

printf '\n== left out\n'
if [ -e "$work/left_out" ]; then cat "$work/left_out"; else echo "nothing"; fi
printf '\n== the longest parts\n'
sort -rn "$work/times"
printf '\n== closing lines of go test\n'
grep -E '^(ok|FAIL|---|\?|panic)' "$work/test.log"
