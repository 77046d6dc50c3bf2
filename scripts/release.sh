#!/usr/bin/env bash
# Usage: scripts/release.sh [VERSION [FOLDER]]. Writes static, stripped executables for Linux
# and macOS on amd64 and arm64, with their SHA-256 sums, to FOLDER (default dist). The build
# is reproducible for a given commit and Go version. The executables report VERSION+COMMIT.
set -euo pipefail
cd "$(dirname "$0")/.."

version=${1:-$(sed -n 's/^var version = "\(.*\)"$/\1/p' cmd/mqlab/app.go)}
version+=+$(git describe --always --dirty --exclude='*' --abbrev=12)
dir=${2:-dist}
mkdir -p "$dir"
for target in linux/amd64 linux/arm64 darwin/amd64 darwin/arm64; do
  GOOS=${target%/*} GOARCH=${target#*/} GOFLAGS= CGO_ENABLED=0 \
    go build -trimpath -buildvcs=false -ldflags "-s -w -X main.version=$version" -o "$dir/mqlab-${target/\//-}" ./cmd/mqlab
done
cd "$dir"
sums=$(command -v sha256sum || echo 'shasum -a 256') # macOS has the latter
$sums mqlab-*-* | tee SHA256SUMS
