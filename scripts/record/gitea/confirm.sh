#!/usr/bin/env bash
# Shows the stalled queue without mqlab: strace kills Gitea at the third write of a push to its queue.
# Nothing listens at the webhook's address, so the script prints whether Gitea has tried each delivery.
# strace counts the writes of each thread separately, so the kill can miss. Run the script again if it does.
set -euo pipefail
app=$(dirname "$(readlink -f "$0")")
export PORT=${PORT:-13000}
cd "$(mktemp -d)"
"$app/instance.sh" >instance.txt 2>&1

api() { curl --silent --fail --output /dev/null --user tester:only-for-this-test "http://127.0.0.1:$PORT/api/v1/$1" "${@:2}"; }
issue() { api repos/tester/shop/issues --json "{\"title\": \"$1\"}" && sleep 15; }
start() {
  "$app/conda/bin/gitea" web --work-path "$PWD" >>gitea.txt 2>&1 &
  gitea=$!
  api version --retry 60 --retry-delay 1 --retry-connrefused
}
stop() { kill "$gitea" 2>/dev/null || true; wait; }
trap stop EXIT

start && issue 'before the crash'
strace --follow-forks --attach "$gitea" --output strace.txt --trace-path "$PWD"/data/queues/common/*.log --trace write --inject write:signal=KILL:when=3 2>attach.txt &
timeout 60 sh -c 'until grep -qs attached attach.txt; do sleep 0.1; done'
issue 'during the crash' || true
stop && start && issue 'after a restart'
stop && start && issue 'after another restart'
sqlite3 data/gitea.db "SELECT payload_content ->> '$.issue.title', iif(is_delivered, 'tried', 'never tried') FROM hook_task"
