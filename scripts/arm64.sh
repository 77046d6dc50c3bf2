#!/usr/bin/env bash
# Usage: scripts/arm64.sh tracer [FLAG...]|example. Runs the tracer's tests, or scripts/example.sh, in the
# emulated machine of scripts/arm64-vm.sh. The tests skip a runtime that VM_PACKAGES does not name.
set -euo pipefail
cd "$(dirname "$0")/.."
export GOOS=linux GOARCH=arm64 CGO_ENABLED=0
files=$(mktemp -d) && trap 'rm -rf "$files"' EXIT
case ${1:-} in
tracer)
  mkdir "$files/tmp" && cp -R gate/tracer/testdata "$files/tmp" # the guest's working directory
  VM_FILES=$files go test -count=1 -exec "$PWD/scripts/arm64-vm.sh" ./gate/tracer "${@:2}"
  ;;
example)
  go build -ldflags='-s -w' -o "$files/usr/bin/mqlab" ./cmd/mqlab
  cp docs/test-your-consumer.md "$files/manual.md"
  VM_FILES=$files VM_TIMEOUT=2400 scripts/arm64-vm.sh scripts/example.sh /manual.md
  ;;
*) echo "usage: scripts/arm64.sh tracer|example" >&2 && exit 2 ;;
esac
