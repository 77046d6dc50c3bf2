#!/usr/bin/env bash
# Answers within minutes whether a change is sound. It runs the quick tests, which include the recordings,
# the linter on the changed packages, and three real programs.
# Usage: scripts/check.sh [COMMIT]. The changes are those since COMMIT; by default, those that are not committed yet.
set -euo pipefail
cd "$(dirname "$0")/.."
export CGO_ENABLED=0
failed=

step() { printf '\n== %s (at %d s)\n' "$1" $SECONDS && "${@:2}" || failed+=$'\n'"FAILED: $1"; }
quick_tests() { go test -short ./... | sed '/no test files/d'; }

base=$(git rev-parse --verify "${1:-HEAD}^{commit}")
mapfile -t packages < <(
  { git diff --name-only --diff-filter=d "$base" && git ls-files --others --exclude-standard; } |
    sed -n '\,/testdata/,d; s,^,./,; s,/[^/]*\.go$,,p' | sort -u
)

step "quick tests and recordings" quick_tests
[ ${#packages[@]} = 0 ] || step "lint" scripts/lint.sh "${packages[@]}"
step "real programs" go run ./cmd/mqlab/internal/corpus readme-example charge-right web-dual-write
if [ -n "$failed" ]; then echo "$failed" && exit 1; fi
printf '\nall checks have passed in %d s\n' $SECONDS
