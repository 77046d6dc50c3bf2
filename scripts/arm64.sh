#!/usr/bin/env bash
# Usage: scripts/arm64.sh tracer|stacks [FLAG...]|example. Runs the tests of a package, or scripts/example.sh, in the
# emulated machine of scripts/arm64-vm.sh. The tracer's tests skip a runtime that VM_PACKAGES does not name.
set -euo pipefail
cd "$(dirname "$0")/.."
export GOOS=linux GOARCH=arm64 CGO_ENABLED=0
files=$(mktemp -d) && trap 'rm -rf "$files"' EXIT
case ${1:-} in
tracer)
  mkdir "$files/tmp" && cp -R observe/tracer/testdata "$files/tmp" # the guest's working directory
  VM_FILES=$files VM_TIMEOUT=1800 go test -count=1 -timeout 30m -exec "$PWD/scripts/arm64-vm.sh" ./observe/tracer "${@:2}"
  ;;
stacks)
  mkdir "$files/tmp" && cp -R observe/stacks/testdata "$files/tmp"
  go build -ldflags='-s -w' -o "$files/tmp/testdata/golang/golang" ./observe/stacks/testdata/golang
  mkdir -p "$files/usr/bin" && ln -s /usr/lib/jvm/java-17-openjdk-arm64/bin/java "$files/usr/bin"
  VM_PACKAGES='python3 ruby nodejs openjdk-17-jre-headless' VM_FILES=$files VM_TIMEOUT=1800 \
    go test -count=1 -timeout 30m -exec "$PWD/scripts/arm64-vm.sh" ./observe/stacks "${@:2}"
  ;;
example)
  go build -ldflags='-s -w' -o "$files/usr/bin/mqlab" ./cmd/mqlab
  cp docs/examples/shop/consumer.py "$files"
  VM_FILES=$files VM_TIMEOUT=2400 scripts/arm64-vm.sh scripts/example.sh /consumer.py
  ;;
*) echo "usage: scripts/arm64.sh tracer|stacks|example" >&2 && exit 2 ;;
esac
