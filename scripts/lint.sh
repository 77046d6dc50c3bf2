#!/usr/bin/env bash
# Runs gofmt, golangci-lint, which includes go vet, actionlint, and ruff and mypy for the Python code.
# MQLAB_TEST=full adds go vet for macOS and arm64, and govulncheck.
# With packages as arguments, it runs only gofmt and golangci-lint, on those.
set -euo pipefail
cd "$(dirname "$0")/.."

# tool PACKAGE@VERSION ARG... runs a Go tool, which is built into the cache on first use.
tool() {
  local dir=${XDG_CACHE_HOME:-$HOME/.cache}/mqlab/bin name=${1##*/}
  local path=$dir/${name/@/-}
  [ -x "$path" ] || { GOBIN=$dir go install "$1" && mv "$dir/${name%@*}" "$path"; } || return
  "$path" "${@:2}"
}
govulncheck() { tool golang.org/x/vuln/cmd/govulncheck@v1.1.4 "$@"; }
golangci() { tool github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.15.0 run --allow-parallel-runners "$@"; }

unformatted=$(gofmt -l "${@:-.}")
if [ -n "$unformatted" ]; then echo "gofmt would change: $unformatted" && exit 1; fi
if [ $# -gt 0 ]; then
  golangci "$@"
  exit
fi
golangci ./... ./cmd/mqlab/internal/corpus/testdata/stock
(
  stacks=$PWD/observe/stacks examples=("$PWD/docs/examples/shop" "$PWD/compose/container/testdata/shop")
  cd cmd/mqlab/internal/corpus/testdata
  python=$(./setup.sh python)/python
  "$python/bin/ruff" format --no-cache --quiet --diff --config pyproject.toml . "$stacks" "${examples[@]}"
  "$python/bin/ruff" check --no-cache --config pyproject.toml . "$stacks" "${examples[@]}"
  "$python/bin/mypy" --cache-dir "$python/mypy" .
  "$python/bin/mypy" --cache-dir "$python/mypy" "$stacks"
  # pika types every delivery as optional, although it yields None only after a timeout.
  "$python/bin/mypy" --cache-dir "$python/mypy-examples" --no-strict-optional "${examples[@]}"
)
actionlint() { tool github.com/rhysd/actionlint/cmd/actionlint@v1.7.12 "$@"; }
actionlint .github/workflows/*.yml
# The manual's workflows use this clone's action, so that actionlint checks the action too.
for page in ci tutorial; do
  sed -n '/^on: /,$p' docs/$page.md | sed '/^```/,$d; s,OWNER/mqlab@main,./,' | actionlint -stdin-filename .github/workflows/test.yml -
done
[ "${MQLAB_TEST:-}" = full ] || exit 0

GOOS=darwin GOARCH=arm64 go vet ./...
GOARCH=arm64 go vet ./gate/...
# The module scan is fast. The slow call-graph scan is needed only if a module is vulnerable.
if report=$(govulncheck -C cmd/mqlab -scan module 2>&1); then
  echo "no vulnerabilities"
elif [[ $report == *'Vulnerability #'* ]]; then
  govulncheck ./...
else
  echo "SKIPPED govulncheck: ${report##*$'\n'}" # for example, the database is unreachable
fi
