#!/usr/bin/env bash
# Usage: scripts/example.sh docs/test-your-consumer.md. Tests the manual's consumer on the simulated
# broker: the consumer must be NOT SAFE, and SAFE after its fix. Requires mqlab and pika.
set -euo pipefail
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT
mkdir "$work/wrong" "$work/fixed"
sed '1,/^## An example/d' "$1" | sed '1,/^```python/d; /^```/,$d' >"$work/wrong/consumer.py"
# The fix moves `if new:` into the first transaction.
sed '/^        with db:/d; s/^    if new:/    &/' "$work/wrong/consumer.py" >"$work/fixed/consumer.py"

# expect FOLDER VERDICT
expect() {
  cd "$work/$1"
  mqlab test --broker simulated --queue payments --message '{"order_id": "order-{n}", "amount": 100}' \
    --probe 'ledger.db: SELECT order_id FROM payments' -- python3 consumer.py | tee out || true
  tail -1 out | grep -q "^$2: " || { echo "the $1 consumer is not $2" >&2 && exit 1; }
}
expect wrong "NOT SAFE"
expect fixed SAFE
