#!/usr/bin/env bash
# Usage: confirm.sh AMQP_URL
# Shows without mqlab that Telegraf stops consuming when RabbitMQ cancels its consumer, here because the queue is deleted and declared again.
set -euo pipefail
app=$(dirname "$(readlink -f "$0")")
url=$1
export QUEUE=confirm-$$
cd "$(mktemp -d)"

sed "s|amqp://localhost:5672/|$url|" "$app/telegraf.conf" >telegraf.conf
amqp-declare-queue --url "$url" --queue "$QUEUE" --durable >/dev/null
"$app/telegraf" --config telegraf.conf &
trap 'kill $!' EXIT
amqp-publish --url "$url" --routing-key "$QUEUE" --body 'before amount=1'
timeout 60 sh -c 'until grep -qs before done.txt; do sleep 0.1; done'
amqp-delete-queue --url "$url" --queue "$QUEUE" >/dev/null
amqp-declare-queue --url "$url" --queue "$QUEUE" --durable >/dev/null
amqp-publish --url "$url" --routing-key "$QUEUE" --body 'after amount=1'
timeout 60 sh -c 'until grep -q after done.txt; do sleep 1; done' || echo 'nothing new within a minute'
echo "written: $(cat done.txt)"
echo "left in the queue: $(amqp-delete-queue --url "$url" --queue "$QUEUE")"
