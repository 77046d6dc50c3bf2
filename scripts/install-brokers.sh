#!/usr/bin/env bash
# Installs the four brokers and the other programs that scripts/test.sh uses. Requires Go.
# As root on Debian, the script installs missing packages without starting their services.
# Elsewhere it only lists them. Kafka, Pulsar and RocketMQ go into the user's cache folder.
set -euo pipefail
cd "$(dirname "$0")/.."

has() { command -v "$1" >/dev/null; }
missing=()
has rabbitmq-server || has /usr/lib/rabbitmq/bin/rabbitmq-server || [ -n "${RABBITMQ_HOME:-}" ] || missing+=(rabbitmq-server)
has javac || has "${JAVA_HOME:-}/bin/javac" || missing+=(openjdk-17-jdk-headless)
has mvn || missing+=(maven)
has initdb || compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null || missing+=(postgresql)
has redis-server || missing+=(redis-server)
has mariadbd || has /usr/sbin/mariadbd || missing+=(mariadb-server) # for the tests of probes
has python3 || missing+=(python3)   # for the gate's Python client
/usr/bin/python3 -c 'import pika' 2>/dev/null || missing+=(python3-pika) # for the lesson in the manual
/usr/bin/python3 -c 'import psycopg2' 2>/dev/null || missing+=(python3-psycopg2) # for the tests of the sandbox
has curl || missing+=(curl)         # for the tests of --request
has node || missing+=(nodejs)       # for the tracer's tests
has ruby || missing+=(ruby)         # for the tests of the clock
has nats-server || has /usr/sbin/nats-server || missing+=(nats-server) # for the tests of --server
python3 -c 'import ensurepip' 2>/dev/null || missing+=(python3-venv)   # for moto and the corpus
has npm || missing+=(npm)           # for scripts/pages.sh, like chromium
has "${CHROMIUM:-chromium}" || missing+=(chromium fonts-dejavu-core)
has gcc || missing+=(gcc libc6-dev) # for the race detector
{ has dockerd && has iptables; } || docker version >/dev/null 2>&1 || missing+=(docker.io iptables)
has musl-gcc || missing+=(musl-tools) # for the tracer's tests
has qemu-system-aarch64 || missing+=(qemu-system-arm) # for scripts/arm64-vm.sh, like cpio
has cpio || missing+=(cpio)
docker compose version >/dev/null 2>&1 || has docker-compose || missing+=(docker-compose)

if [ ${#missing[@]} = 0 ]; then
  echo "all packages are installed"
elif [ "$(id -u)" = 0 ] && has apt-get; then
  policy=/usr/sbin/policy-rc.d # exit code 101 forbids packages to start their services
  if [ ! -e $policy ]; then
    trap 'rm -f $policy' EXIT
    printf '#!/bin/sh\nexit 101\n' >$policy && chmod +x $policy
  fi
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends "${missing[@]}" >/dev/null
else
  echo "install these Debian packages or their equivalents: ${missing[*]}" >&2
fi

# from_conda FOLDER PROGRAM PACKAGE CONSEQUENCE installs a package that Debian lacks into the user's cache.
from_conda() {
  local dir=${XDG_CACHE_HOME:-$HOME/.cache}/mqlab/$1
  if has "$dir/bin/$2"; then
    echo "$3 is installed"
  elif has micromamba; then
    micromamba create --quiet --yes --prefix "$dir" --override-channels --channel conda-forge "$3"
  else
    echo "for $3, install micromamba and run this script again; else $4" >&2
  fi
}
has mongod || from_conda mongodb mongod mongodb "the tests with MongoDB are skipped"
from_conda rabbitmq4 rabbitmq-server rabbitmq-server=4.2.5 "MQLAB_TEST=full fails"

# moto emulates SQS. The tests of the sandbox look into this folder.
moto=${XDG_CACHE_HOME:-$HOME/.cache}/mqlab/moto
if has moto_server || has "$moto/bin/moto_server"; then
  echo "moto is installed"
else
  python3 -m venv "$moto" && "$moto/bin/pip" install --quiet 'moto[sqs]>=5,<6' flask flask-cors
fi

export CGO_ENABLED=0 GOGC=400 # as in scripts/test.sh, which reuses the compiled packages
go run ./cmd/mqlab broker install $(dirname compose/*/compose.yml | xargs -n1 basename)
