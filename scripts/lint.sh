#!/usr/bin/env bash
# Runs gofmt, golangci-lint, which includes go vet, actionlint, and ruff and mypy for the Python code.
# MQLAB_TEST=full adds go vet for macOS and arm64, apidiff and govulncheck.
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
  stacks=$PWD/internal/stacks examples=("$PWD/docs/examples/shop" "$PWD/compose/container/testdata/shop")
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
# The Go API outside cmd/ is released.
released=9c0b6969
apidiff() { tool golang.org/x/exp/cmd/apidiff@v0.0.0-20261211212107-2c960c75c82f "$@"; }
old=$(mktemp -d) && trap 'rm -rf "$old"' EXIT
module=$(go list -m)
git archive $released | tar -x -C "$old" # needs a clone with its history
(cd "$old" && apidiff -m -w api "$module")
changes=$(apidiff -m -incompatible "$old/api" "$module")
# apidiff takes a type that has moved to an internal package for a changed type, although its alias remains.
# Such a type must keep its members instead.
changes=$(sed -E "s,$module/([a-z/]+/)?internal/[a-z/]+\.,,g" <<<"$changes")
moved='^- ([^:]+): changed from (.+) to \2$'
read -ra names <<<"$(sed -nE "s/$moved/\1/p" <<<"$changes" | xargs)"
go build -o "$old/members" scripts/members.go
(cd "$old" && ./members "${names[@]}") | sort -u >"$old/before"
"$old/members" "${names[@]}" | sort -u >"$old/after"
changes=$(sed -E "/$moved/d" <<<"$changes" && comm -23 "$old/before" "$old/after" | sed 's/^/- /; s/$/: no longer true/')
if grep -vE "^$|^- (\./|package $module/)cmd/" <<<"$changes"; then echo "these changes break the API of $released" && exit 1; fi
# The module scan is fast. The slow call-graph scan is needed only if a module is vulnerable.
if report=$(govulncheck -C cmd/mqlab -scan module 2>&1); then
  echo "no vulnerabilities"
elif [[ $report == *'Vulnerability #'* ]]; then
  govulncheck ./...
else
  echo "SKIPPED govulncheck: ${report##*$'\n'}" # for example, the database is unreachable
fi
