#!/usr/bin/env bash
# Writes HTML pages from real runs and opens them in Chromium. Requires chromium and npm.
#   scripts/pages.sh check [RUN...]   checks each kind of page, and the page of each RUN
#   scripts/pages.sh pictures         renews docs/pictures; also requires RabbitMQ, pika and pngquant
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
work=$(mktemp -d -t mqlab.XXXXXX)
trap 'rm -rf "$work"' EXIT
mqlab=${MQLAB_TEST_BINARY:-$work/mqlab}
[ -x "$mqlab" ] || go build -C "$root" -o "$mqlab" ./cmd/mqlab

CHROMIUM=${CHROMIUM:-$(command -v chromium)} || { echo "install chromium, or set CHROMIUM" >&2 && exit 1; }
tools=${XDG_CACHE_HOME:-$HOME/.cache}/mqlab/browser
export CHROMIUM NODE_PATH=$tools/node_modules
# This playwright-core runs on Debian 12's Node.js 18.
npm install --prefix "$tools" --prefer-offline --no-audit --no-fund --loglevel error axe-core@4.14.1 playwright-core@1.56.1 >/dev/null

# exits CODE ARG... runs mqlab, and prints its output if the exit code is another.
exits() {
  local code=0
  "$mqlab" "${@:2}" >"$work/log" 2>&1 || code=$?
  [ $code = "$1" ] || { cat "$work/log" && return 1; }
}

# examples ARG... writes the three kinds of page. The arguments test a wrong consumer.
examples() {
  cd "$work"
  exits 0 run rabbitmq/consumer-crash --runs right --html run.html
  exits 1 run rabbitmq/consumer-crash --runs wrong --design no-dedupe
  exits 0 show {right,wrong}/rabbitmq/consumer-crash/latest --html comparison.html
  exits 1 test --report test.html "$@"
}

case ${1:-} in
check)
  for run in "${@:2}"; do exits 0 show "$run" --html "$work/lab-${run//\//-}.html"; done
  message=$(sed 's/order-1001/order-{n}/g; s/\("messageId": "\)[^"]*/\1m-{n}/' "$root/labs/messages/order-1001.json")
  MQLAB_BROKER=simulated examples --queue orders.crash --message "$message" --probe 'orders.db: SELECT order_id FROM orders' \
    --header "note=<img src=x onerror=alert(1)>$(printf %0300d 0)" --env 'MQLAB_BROKER_URL=${broker.url}' \
    -- "$mqlab" role consumer --lab rabbitmq/no-dedupe-crash
  exits 0 run {rabbitmq,kafka}/{basic,broker-kill} --broker simulated --html index.html
  exits 0 table rabbitmq split-transaction --broker simulated --html table.html --hide-outcome
  node "$root/scripts/browser/check.js" "$work"
  ;;
pictures)
  cp "$root/docs/examples/shop/consumer.py" "$work"
  MQLAB_BROKER=real examples --broker simulated --message '{"id": "order-{n}", "amount": 100}' -- python3 consumer.py
  node "$root/scripts/browser/pictures.js" "$work" "$root/docs/pictures"
  pngquant --force --strip --nofs --ext .png 48 "$root"/docs/pictures/*.png
  ;;
*) echo "usage: $0 check [RUN...] | pictures" >&2 && exit 2 ;;
esac
