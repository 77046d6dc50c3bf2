#!/usr/bin/env bash
# Usage: scripts/release.sh [VERSION [FOLDER]]. Writes static, stripped executables for Linux
# and macOS on amd64 and arm64, with their SHA-256 sums, to FOLDER (default dist). The build
# is reproducible for a given commit, Go version and gzip. The executables report VERSION+COMMIT.
set -euo pipefail
cd "$(dirname "$0")/.."

version=${1:-$(sed -n 's/^var version = "\(.*\)"$/\1/p' cmd/mqlab/app.go)}
version+=+$(git describe --always --dirty --exclude='*' --abbrev=12)
dir=${2:-dist}
mkdir -p "$dir"
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT

# build SYSTEM ARCHITECTURE [FLAG...]
build() {
  GOOS=$1 GOARCH=$2 GOFLAGS= CGO_ENABLED=0 \
    go build -trimpath -buildvcs=false -ldflags "-s -w -X main.version=$version" "${@:3}" -o "$dir/mqlab-$1-$2" ./cmd/mqlab
}
for architecture in amd64 arm64; do
  build linux $architecture
  # A Mac runs the Linux executable in containers. The overlay leaves the clone unchanged.
  gzip -n <"$dir/mqlab-linux-$architecture" >"$work/$architecture.gz"
  printf '{"Replace": {"cmd/mqlab/linux/carried.gz": "%s"}}' "$work/$architecture.gz" >"$work/overlay.json"
  build darwin $architecture -overlay "$work/overlay.json"
done
cd "$dir"
sums=$(command -v sha256sum || echo 'shasum -a 256') # macOS has the latter
$sums mqlab-*-* | tee SHA256SUMS
