#!/usr/bin/env bash
# Usage: scripts/record.sh [NAME...]
# Tests the programs in scripts/record and writes scripts/record/results.md and the recipes' table in docs/job-queues.md.
# With --tables, only writes the tables from the saved results. scripts/record/README.md describes the entries and the variables.
set -euo pipefail
cd "$(dirname "$0")/.."

record=$PWD/scripts/record
cache=${XDG_CACHE_HOME:-$HOME/.cache}/mqlab/record
mqlab=${MQLAB:-$cache/mqlab}
rounds=${ROUNDS:-1}

# Each installer puts its packages into the current folder.
install_pip() { python3 -m pip install --quiet --upgrade --target . "$@"; }
install_npm() { npm install --prefix . --no-audit --no-fund --legacy-peer-deps "$@"; }
install_apt() { dpkg --status "$@" || DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends "$@"; }
install_conda() { micromamba create --quiet --yes --prefix "$PWD/conda" --override-channels --channel conda-forge "$@"; }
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
  name=$1 variant=$2 framework='' packages=() build=(true) before=(true) variables=() command=()
  report='' summary='' hazard='' remedy='' guide='' product='' surprise=''
  broker='' server='' send='' setup='' request='' message='task-{n}' probe='' flags=() faults=()
  # shellcheck source=/dev/null
  source "$record/$name/entry.sh"
}

# kind prints the table of the loaded entry.
kind() {
  if [ -n "$report" ]; then echo report; elif [ -n "$product" ]; then echo product; elif [ -n "$send" ]; then echo recipe; else echo guide; fi
}

variants() {
  load "$1" affected
  case $(kind) in
  report) echo affected fixed ;;
  *) echo default ${remedy:+fixed} ;;
  esac
}

# prepare installs the loaded entry's packages in $app, and builds the consumer there.
prepare() (
  mkdir -p "$app" && cd "$app" || exit
  exec 9>lock && flock 9
  [ -e installed ] || { "install_${packages[0]}" "${packages[@]:1}" && touch installed; } || exit
  cp -u "$record"/work.* "$record/$name"/* . && "${build[@]}"
)

# ends_early succeeds if the row of the loaded entry needs only the first failure of the test. The crashes come first.
ends_early() { [ "$variant" = default ] || [ "$(kind)" = recipe ] || [ "$variant $hazard" = 'affected crash' ]; }

# run_test FOLDER tests the loaded entry on a new queue or topic.
run_test() (
  rm -rf "$1" && mkdir -p "$1/done" && cd "$1" && touch done.txt
  local queue=tasks-${EPOCHREALTIME//[.,]/} port=$((20000 + BASHPID % 10000)) target=()
  local environment=("QUEUE=$queue" "PORT=$port" "VARIANT=$variant" "PYTHONPATH=$app" "CLASSPATH=$app:$app/lib/*" "${variables[@]}")
  export "${environment[@]}" # --send and --setup need them too
  "${before[@]/#.\//$app/}" >before.txt 2>&1 || exit 0 # result then reports no verdict
  if [ -n "$server" ]; then target+=(--server "${server//.\//$app/}"); fi
  if [ -n "$setup" ]; then target+=(--setup "${setup//.\//$app/}"); fi
  if [ -n "$send" ]; then
    target+=(--send "${send//.\//$app/}") probe=${probe:-dir: done}
  else
    target+=(--message "$message") probe=${probe:-file: done.txt}
  fi
  local provider=real
  if [ -n "$product" ]; then provider=simulated target+=(--budget 10m); else target+=(--probe "$probe" --no-lines); fi
  if [ -n "$broker" ]; then target+=(--broker "$broker=$provider" "${environment[@]/#/--env=}"); fi
  if [ -n "$request" ]; then
    target+=(--request "${request/PORT/$port}" ${broker:+--create "$queue"})
  elif [ "$broker" = rabbitmq ]; then
    target+=(--queue "$queue")
  elif [ -n "$broker" ]; then
    target+=(--topic "$queue" --group "$queue")
  fi
  if ends_early; then target+=(--fail-fast); fi
  timeout 3600 "$mqlab" test --verbose --json test.json "${target[@]}" "${flags[@]}" "${faults[@]}" \
    -- "${command[@]/#.\//$app/}" >out.txt 2>err.txt || true
)

# result FOLDER prints the date, the verdict with its conditions, the hazard and name of the first failure, the number of faults, and the seconds.
# A failure under the entry's hazard comes first. The baseline run comes last, because a fault can damage its messages too.
result() {
  jq --raw-output --arg hazard "$hazard" '
    [.runs[].report.finding | select((.outcome | IN("lost", "duplicated", "reordered", "stuck")) and (.warning | not))] as $failures
    | ($failures | sort_by(.hazard != $hazard, .fault == "baseline run"))[0] as $first
    | .test | (.summary | split(":")[0]) as $verdict
    | [.started[:10], $verdict + if .conditions and $first == null then " (conditions: \(.conditions | join(", ")))" else "" end,
       $first.hazard, (($first | values | "\(.outcome | ascii_upcase): \(.fault)") // ""), ([.hazards[]?.tried] | add), (.seconds | round)]
    | @tsv' "$1/test.json" || printf '%s\tno verdict\t\n' "$(date -u +%F)"
}

# run_variant NAME VARIANT replaces the saved results of a variant.
run_variant() {
  load "$1" "$2"
  local logs=$cache/runs/$name/$variant results
  app=$cache/apps/$name-$(cksum <<<"${packages[*]}" | cut -d' ' -f1)
  mkdir -p "$logs"
  if prepare >"$logs/install.txt" 2>&1; then
    results=$(for round in $(seq "$rounds"); do run_test "$logs/$round" && result "$logs/$round"; done)
  else
    results=$(date -u +%F)$'\tnot installed\t'
  fi
  echo "$results" >"$record/$name/$variant.tsv"
  echo "$name, $variant: $(outcome "$variant"); output in $logs"
  if [ "$variant" = affected ] && [ "$(cell 3 affected)" != "$hazard" ]; then echo "$name: no failure under the hazard $hazard" >&2; fi
}

# cell COLUMNS VARIANT prints the distinct values in the loaded entry's results.
cell() { cut -f"$1" "$record/$name/$2.tsv" | tr '\t' '\n' | awk '$0 && !seen[$0]++' | paste -sd';' | sed 's/;/; /g'; }
dates() { cut -f1 "$record/$name"/*.tsv | sort -u | paste -sd' '; }
outcome() { cell 2,4 "$1"; }

# The row functions print the cells of the loaded entry.
report_row() {
  local role=consumer
  if [ -n "$request" ]; then role=producer; elif [ -n "$send" ]; then role='job queue'; fi
  echo "$(link "$name") | $framework | $role | [$summary]($report)$(options) | $(cell 3 affected) | $(outcome affected) | $remedy | $(outcome fixed) | $(dates)"
}
guide_row() { echo "$(link "$name") | [$framework]($guide)$(options) | $(cell 3 default) | $(outcome default) | $surprise | $(dates)"; }
product_row() { echo "$(link "$name") | $framework$(options) | $product | $(outcome default) | $(cell 5 default) | $(cell 6 default | sed 's/.$/& s/') | $(cell 1 default)"; }
recipe_row() { echo "[$framework](../scripts/record/$name) | $(outcome default) | $remedy | ${remedy:+$(outcome fixed)}"; }
link() { echo "[$1]($1)"; }
options() {
  local word text=''
  for word in "${faults[@]}"; do
    if [[ $word = *[\ *]* ]]; then text+=" '$word'"; else text+=" $word"; fi
  done
  echo "${text:+<br>Tested with \`${text# }\`.}"
}

# rows KIND prints a row for each entry of a kind that has results.
rows() {
  for folder in "$record"/*/; do
    load "$(basename "$folder")" affected
    if [ "$(kind)" = "$1" ] && compgen -G "$folder*.tsv" >/dev/null; then echo "| $("$1_row") |"; fi
  done
}

# section KIND TITLE COLUMNS prints a table, unless no entry of that kind has results.
section() {
  local rows
  rows=$(rows "$1")
  [ -z "$rows" ] || printf '\n## %s\n\n| %s |\n|%s|\n%s\n' "$2" "$3" "$(sed 's/[^|]\+/---/g' <<<"$3")" "$rows"
}

write_results() {
  {
    cat <<'END'
<!-- Generated by `scripts/record.sh`. Do not edit. -->

# Results

The [track record](../../docs/track-record.md) explains these results, and how they were measured.
END
    section product Products 'name | product | set-up | verdict and first failure | faults | time | date'
    section report 'Public reports' 'name | framework | program | report | hazard | verdict and first failure | remedy | verdict with the remedy | date'
    section guide 'Quick starts' 'name | framework and guide | hazard | verdict and first failure | cause | date'
  } >scripts/record/results.md
}

# write_recipes replaces the rows of the table under the heading Recipes.
write_recipes() {
  local page=docs/job-queues.md text
  text=$(ROWS=$(rows recipe) awk '
    /^## / { inside = ($0 == "## Recipes") }
    inside && /^\| \[/ { next }
    { print }
    inside && /^\|---/ { print ENVIRON["ROWS"] }' "$page")
  echo "$text" >"$page"
}

run_entries() {
  [[ $rounds =~ ^[1-9][0-9]*$ ]] || { echo 'ROUNDS must be a positive number' >&2 && exit 2; }
  local folders=("$record"/*/entry.sh)
  folders=("${folders[@]%/*}")
  if [ $# = 0 ]; then set -- "${folders[@]##*/}"; fi
  for entry; do
    [ -f "$record/$entry/entry.sh" ] || { echo "scripts/record has no entry $entry" >&2 && exit 2; }
  done
  [ -n "${MQLAB:-}" ] || go build -o "$mqlab" ./cmd/mqlab
  for entry; do
    for each in $(variants "$entry"); do
      while [ "$(jobs -rp | wc -l)" -ge "${JOBS:-1}" ]; do wait -n; done
      run_variant "$entry" "$each" &
    done
  done
  wait
}

[ "${1:-}" = --tables ] || run_entries "$@"
write_results
write_recipes
