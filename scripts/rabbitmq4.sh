#!/usr/bin/env bash
# Usage: scripts/rabbitmq4.sh COMMAND... Runs a command for which the native RabbitMQ is version 4.
set -euo pipefail
prefix=${XDG_CACHE_HOME:-$HOME/.cache}/mqlab/rabbitmq4
[ -d "$prefix" ] || { echo "RabbitMQ 4 is not installed; run scripts/install-brokers.sh with micromamba on the PATH" >&2 && exit 3; }
RABBITMQ_HOME=$prefix/lib/rabbitmq PATH=$prefix/lib/erlang/bin:$PATH exec "$@"
