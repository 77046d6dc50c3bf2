#!/usr/bin/env bash
# Usage: setup.sh [python|node|java|billing|listener|stock]...
# Installs the programs' libraries into the user's cache, builds the services, and prints that folder.
# A part is installed again when its files have changed. The servers come from scripts/install-brokers.sh.
set -euo pipefail
cd "$(dirname "$0")"
tools=${XDG_CACHE_HOME:-$HOME/.cache}/mqlab/corpus
mkdir -p "$tools"
exec 9>"$tools/lock" && flock 9

# build PART COMMAND FILE... runs the command in a copy of the files, unless that is done.
build() {
  local dir=$tools/$1 sum
  sum=$({ echo "$2" && find "${@:3}" -type f | sort | xargs cat; } | sha256sum)
  if [ "$(cat "$dir/sum" 2>/dev/null)" != "$sum" ]; then
    rm -rf "$dir" && mkdir "$dir" && cp -R "${@:3}" "$dir"
    (cd "$dir" && bash -c "$2")
    echo "$sum" >"$dir/sum"
  fi
}

[ $# -gt 0 ] || set -- python node java billing listener stock
for part; do
  case $part in
  python) build python 'python3 -m venv . && bin/pip install --quiet -r requirements.txt' requirements.txt ;;
  node) build node 'npm install --silent --ignore-scripts' package.json ;;
  java) build java 'mvn -q -B dependency:copy-dependencies' pom.xml ;;
  billing) build billing 'mvn -q -B compile jar:jar dependency:copy-dependencies' billing/pom.xml billing/src ;;
  listener) build listener 'mvn -q -B package -DskipTests' speed/listener/pom.xml speed/listener/src ;;
  stock) CGO_ENABLED=0 go build -buildvcs=false -o "$tools/stock" ./stock ;;
  *) echo "setup.sh has no part named $part" && exit 2 ;;
  esac
done >&2
echo "$tools"
