#!/usr/bin/env bash
# Usage: scripts/record.sh [NAME...]
# Tests the consumers in scripts/record on real brokers, three times each, and rewrites the tables in docs/track-record.md.
# An entry that names a server is a job queue, and its row is in docs/job-queues.md.
# With --tables, only rewrites the tables from the saved results. The track record describes the entries and the variables.
set -euo pipefail
cd "$(dirname "$0")/.."

record=$PWD/scripts/record
cache=${XDG_CACHE_HOME:-$HOME/.cache}/mqlab/record
mqlab=${MQLAB:-$cache/mqlab}

# Each installer puts its packages into the current folder.
install_pip() { python3 -m pip install --quiet --upgrade --target . "$@"; }
install_npm() { npm install --prefix . --no-audit --no-fund --legacy-peer-deps "$@"; }
install_apt() { dpkg --status "$@" || apt-get install --yes "$@"; }
install_go() { echo 'module consumer' >go.mod && go get go@1.26.0 "$@"; }
install_maven() {
  local group artifact version
  {
    echo '<project><modelVersion>4.0.0</modelVersion>'
    echo '<groupId>mqlab</groupId><artifactId>record</artifactId><version>1</version><dependencies>'
    for package; do
      IFS=: read -r group artifact version <<<"$package"
      echo "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version></dependency>"
    done
    echo '</dependencies></project>'
  } >pom.xml
  mvn --quiet --batch-mode dependency:copy-dependencies -DoutputDirectory=lib
}

build_go() { cp consumer.go.txt consumer.go && go build -mod=mod -o consumer consumer.go work.go; }

# load NAME VARIANT sets the variables of an entry.
load() {
  name=$1 variant=$2 report='' guide='' surprise='' message='task-{n}' flags=() faults=() build=(true)
  server='' send='' setup='' remedy=''
  source "$record/$name/entry.sh"
}

variants() {
  load "$1" affected
  if [ -n "$report" ]; then echo affected fixed; elif [ -n "$remedy" ]; then echo default fixed; else echo default; fi
}

# prepare installs the loaded entry's packages in $app, and builds the consumer there.
prepare() (
  mkdir -p "$app" && cd "$app" || exit
  exec 9>lock && flock 9
  [ -e installed ] || { "install_${packages[0]}" "${packages[@]:1}" && touch installed; } || exit
  cp -u "$record"/work.* "$record/$name"/* . && "${build[@]}"
)

# run_test FOLDER tests the loaded entry on a new queue or topic, and prints the verdict and the first failure.
# For a job queue without a failure, it prints the conditions instead.
run_test() (
  rm -rf "$1" && mkdir -p "$1" && cd "$1" && touch done.txt
  local queue=$name-$variant-$EPOCHSECONDS verdict failure target
  local environment=("QUEUE=$queue" "VARIANT=$variant" "PYTHONPATH=$app" "CLASSPATH=$app:$app/lib/*")
  if [ -n "$server" ]; then
    mkdir 'done' && export "${environment[@]}" # --send and --setup need them too
    target=(--server "$server" --send "${send//.\//$app/}" ${setup:+--setup "${setup//.\//$app/}"} --probe 'dir: done')
  else
    target=(--topic "$queue" --group "$queue")
    if [ "$broker" = rabbitmq ]; then target=(--queue "$queue"); fi
    target+=(--broker "$broker=real" --message "$message" --probe 'exec: cat done.txt' "${environment[@]/#/--env=}")
  fi
  timeout 1800 "$mqlab" test --verbose "${target[@]}" "${flags[@]}" "${faults[@]}" \
    -- "${command[@]/#.\//$app/}" >out.txt 2>err.txt || true
  verdict=$(grep -oE '^(SAFE|PASSED|NOT SAFE|INCONCLUSIVE)' out.txt || echo 'no verdict')
  failure=$(sed -nE '/  (LOST|DUPLICATED|REORDERED|STUCK)/{s/^(.*[^ ])  +([A-Z]+).*/\2: \1/p;q}' out.txt)
  if [ -n "$server" ] && [ -z "$failure" ]; then failure=$(grep -oE 'conditions: [a-z, ]+' out.txt || true); fi
  printf '%s\t%s\t%s\n' "$(date -u +%F)" "$verdict" "$failure"
)

# run_variant NAME VARIANT replaces the saved results of a variant.
run_variant() {
  load "$1" "$2"
  local logs=$cache/runs/$name/$variant results
  app=$cache/apps/$name-$(cksum <<<"${packages[*]}" | cut -d' ' -f1)
  mkdir -p "$logs"
  if prepare >"$logs/install.txt" 2>&1; then
    results=$(for round in $(seq "${ROUNDS:-3}"); do run_test "$logs/$round"; done)
  else
    results=$(date -u +%F)$'\tnot installed\t'
  fi
  echo "$results" >"$record/$name/$variant.tsv"
  echo "$name, $variant: $(verdicts "$variant"); output in $logs"
}

# verdicts VARIANT, failures VARIANT and last_run print table cells for the loaded entry.
verdicts() { cut -f2 "$record/$name/$1.tsv" | uniq -c | sed -E 's/ *([0-9]+) (.*)/\2 ×\1/' | join_lines; }
failures() { cut -f3 "$record/$name/$1.tsv" | sed '/^$/d' | sort -u | join_lines; }
last_run() { cut -f1 "$record/$name"/*.tsv | sort | tail -1; }
join_lines() { paste -sd';' | sed 's/;/; /g'; }

# rows VARIANT prints a row for each entry that has results for the variant.
rows() {
  for file in "$record"/*/"$1.tsv"; do
    [ -e "$file" ] || continue
    load "$(basename "${file%/*}")" "$1"
    [ -z "$server" ] || continue
    local cells="$(verdicts "$1") | $(failures "$1")"
    if [ -n "$report" ]; then
      cells="[$summary]($report)${faults:+ Tested with \`${faults[*]}\`.} | $cells | $remedy | $(verdicts fixed)"
    else
      framework="[$framework]($guide)" cells+=" | $surprise"
    fi
    echo "| [$name](../scripts/record/$name) | $framework | $cells | $(last_run) |"
  done
}

# job_rows prints a row for each job queue that has results.
job_rows() {
  for file in "$record"/*/default.tsv; do
    load "$(basename "${file%/*}")" default
    [ -n "$server" ] || continue
    local cells="$(outcome default) | $remedy | ${remedy:+$(outcome fixed)}"
    echo "| [$framework](../scripts/record/$name) | $cells | $(last_run) |"
  done
}

# outcome VARIANT prints the verdicts and the first failures in one cell.
outcome() { { verdicts "$1" && failures "$1"; } | sed 's/ ×1$//; /^$/d' | join_lines; }

# write_table PAGE HEADING ROWS replaces the rows of the table under a heading.
write_table() {
  local page=docs/$1 text
  text=$(ROWS=$3 awk -v heading="## $2" '
    /^## / { inside = ($0 == heading) }
    inside && /^\| \[/ { next }
    { print }
    inside && /^\|---/ && ENVIRON["ROWS"] { print ENVIRON["ROWS"] }' "$page")
  echo "$text" >"$page"
}

run_entries() {
  [[ ${ROUNDS:-3} =~ ^[1-9][0-9]*$ ]] || { echo 'ROUNDS must be a positive number' >&2 && exit 2; }
  if [ $# = 0 ]; then set -- $(basename -a "$record"/*/); fi
  for entry; do
    [ -f "$record/$entry/entry.sh" ] || { echo "scripts/record has no entry $entry" >&2 && exit 2; }
  done
  [ -n "${MQLAB:-}" ] || go build -o "$mqlab" ./cmd/mqlab
  for entry; do
    for kind in $(variants "$entry"); do
      while [ "$(jobs -rp | wc -l)" -ge "${JOBS:-1}" ]; do wait -n; done
      run_variant "$entry" "$kind" &
    done
  done
  wait
}

[ "${1:-}" = --tables ] || run_entries "$@"
write_table track-record.md 'Public reports' "$(rows affected)"
write_table track-record.md 'Quick starts' "$(rows default)"
write_table job-queues.md Recipes "$(job_rows)"
