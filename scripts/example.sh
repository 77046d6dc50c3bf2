#!/usr/bin/env bash
# Usage: scripts/example.sh docs/examples/shop/consumer.py. Tests the README's consumer on the simulated
# broker: the consumer must be NOT SAFE, and SAFE after its fix. Requires mqlab and pika.
set -euo pipefail
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT
mkdir "$work/wrong" "$work/fixed"
cp "$1" "$work/wrong/consumer.py"
awk '!/db.commit/ || commits++' "$1" >"$work/fixed/consumer.py" # deletes the first commit

# expect FOLDER VERDICT
expect() {
  cd "$work/$1"
  mqlab test --broker simulated --queue payments --message '{"id": "order-{n}", "amount": 100}' \
    --probe 'ledger.db: SELECT order_id FROM payments' -- python3 consumer.py | tee out || true
  tail -1 out | grep -q "^$2: " || { echo "the $1 consumer is not $2" >&2 && exit 1; }
}
expect wrong "NOT SAFE"
expect fixed SAFE
