#!/usr/bin/env bash
# Shows a joined line without mqlab: strace kills nsq_to_file between a message and its newline.
# strace counts the writes of each thread separately, so the kill can miss. Run the script again if it does.
set -euo pipefail
app=$(dirname "$(readlink -f "$0")")
address=127.0.0.1:${PORT:-14150}
cd "$(mktemp -d)"

"$app/nsqd" --tcp-address "$address" --http-address 127.0.0.1:0 --https-address 127.0.0.1:0 --msg-timeout 5s 2>nsqd.txt &
trap 'kill $!' EXIT
timeout 60 sh -c 'until grep -qs "TCP: listening" nsqd.txt; do sleep 0.1; done'
echo '{"id": 1}' | "$app/to_nsq" --nsqd-tcp-address "$address" --topic tasks 2>to_nsq.txt
archive=("$app/nsq_to_file" --nsqd-tcp-address "$address" --topic tasks --output-dir . --filename-format tasks.log --sync-interval 500ms)
timeout 20 strace --follow-forks --output strace.txt --trace-path "$PWD/tasks.log" --trace write --inject write:signal=KILL:when=2 "${archive[@]}" 2>killed.txt || true
timeout 20 "${archive[@]}" 2>restarted.txt || true
cat tasks.log
