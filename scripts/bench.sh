#!/usr/bin/env bash
# Usage: scripts/bench.sh OLD NEW [JOB...]
# Times two mqlab binaries in alternating order, and prints a Markdown table. The default jobs are start,
# real, simulated and test. The job `catalogue` takes minutes for each pair, and needs all four brokers.
# A job can also be a case of the corpus, such as stock-right, billing-right, saga-right or bullmq-append; that needs Go.
# The job `sandbox` stands alone. It runs twelve tests in the sandbox once, and remembers the old binary's figures.
# PAIRS sets the number of pairs (default 9). Needs Bash 5, pip and RabbitMQ.
set -euo pipefail
export LC_ALL=C
declare -A titles=([start]='`mqlab version`' [real]='the lab, real broker' [simulated]='the lab, simulated broker' [test]='`mqlab test`'
  [catalogue]='all labs, real brokers')

fail() { echo "bench.sh: $*" >&2 && exit 2; }

[ $# -ge 2 ] || fail 'usage: scripts/bench.sh OLD NEW [JOB...]'
for file in "$1" "$2"; do
  [[ -f $file && -x $file ]] || fail "$file is not an executable file"
done
declare -A binaries=([old]=$(realpath "$1") [new]=$(realpath "$2"))
shift 2
[ $# -gt 0 ] || set -- start real simulated test
root=$(realpath "$(dirname "$0")/..")
if [ "$*" = sandbox ]; then
  exec go run -C "$root" ./cmd/mqlab/internal/corpus -old "${binaries[old]}" -mqlab "${binaries[new]}" \
    speed stock-right bullmq-append celery-acks-late-right -- --verbose --sandbox # an older binary needs that flag
fi
for job; do
  [[ $job && ${titles[$job]:-} ]] || grep -qxF "  $job:" "$root"/cmd/mqlab/internal/corpus/testdata/*/cases.yaml ||
    fail "no job is named $job; the jobs are the cases of the corpus, and: ${!titles[*]}, or sandbox alone"
done
pairs=${PAIRS:-9}
[[ $pairs =~ ^[1-9][0-9]*$ ]] || fail 'PAIRS must be a positive number'

work=$(mktemp -d -t mqlab.XXXXXX)
chmod 755 "$work" # PostgreSQL may run as another user
cd "$work"
unset MQLAB_BROKER
export MQLAB_STATE=$work/state
trap '"${binaries[new]}" broker down >&2; rm -rf "$work"' EXIT
"${binaries[old]}" broker up rabbitmq --broker native >&2 # a newer binary reads an older binary's state
cp "$root/docs/examples/shop/consumer.py" .
python=$(python3 -c 'import sys; print(sys.executable)') # skips the wrapper of a version manager
[[ $* != *test* ]] || "$python" -m pip install --quiet --target . 'pika<2' >&2

# Each job takes a binary, and fails unless the binary gives the expected result.
job_start() { "$1" version; }
job_real() { "$1" run rabbitmq/consumer-crash --broker native; }
job_simulated() { "$1" run rabbitmq/consumer-crash --broker embedded; } # every release knows this name
job_catalogue() { MQLAB_STATE=$work/none-kept "$1" run '*/*' --broker native --parallel 4; }
job_test() {
  "$1" test --broker native --queue payments --message '{"id": "order-{n}", "amount": 100}' \
    --probe 'ledger.db: SELECT order_id FROM payments' -- "$python" consumer.py
  [ $? = 1 ] # NOT SAFE
}
job_case() { # an older binary may name other conditions, so only the verdict must be right
  corpus -mqlab "$1" "$2" | tee case.txt
  [ "$(verdict "$2" <case.txt)" = "$(corpus -list "$2" | verdict "$2")" ]
}
corpus() (cd "$root" && "$work/corpus" -keep "$work/cases" "$@")
verdict() { grep -F " $1 " | grep -oE '(NOT )?SAFE' | sed -n 1p; }

# measure JOB SIDE prints the time of a run in microseconds.
measure() {
  rm -rf ledger.db* runs # an earlier history would change the order of the faults
  local began=${EPOCHREALTIME/./} run=job_$1
  [[ ${titles[$1]:-} ]] || run=job_case
  "$run" "${binaries[$2]}" "$1" >output.txt 2>&1 || fail "the $2 binary gave a wrong result for the job $1:"$'\n'"$(cat output.txt)"
  echo $((${EPOCHREALTIME/./} - began))
}

# percentile FILE P prints a percentile in seconds, by nearest rank.
percentile() { sort -n "$1" | awk -v rank=$(((pairs * $2 + 99) / 100)) 'NR == rank { printf "%.3f s", $1 / 1e6 }'; }

echo '| job | old: median | old: p90 | new: median | new: p90 |'
echo '|---|---|---|---|---|'
for job; do
  order=(old new)
  if [[ ${titles[$job]:-} ]]; then # warms the caches
    for side in "${order[@]}"; do measure "$job" "$side" >/dev/null; done
  else
    go build -C "$root" -o "$work" ./cmd/mqlab/internal/corpus
    corpus -mqlab "${binaries[new]}" "$job" -- --dry &>/dev/null || true # has no verdict
  fi
  rm -f old new
  for _ in $(seq "$pairs"); do
    for side in "${order[@]}"; do measure "$job" "$side" >>"$side"; done
    order=("${order[1]}" "${order[0]}")
  done
  echo "| ${titles[$job]:-$job} | $(percentile old 50) | $(percentile old 90) | $(percentile new 50) | $(percentile new 90) |"
done
