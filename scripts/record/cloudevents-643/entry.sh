framework='CloudEvents SDK 2.16.2 (Go)'
report=https://github.com/cloudevents/sdk-go/issues/643
summary='Each event gets a goroutine, so a commit can pass an unfinished event.'
hazard=crash
remedy='configuration: `WithBlockingCallback` and `WithPollGoroutines(1)`. The condition `resend` arises because this handler knows a duplicate only by its event ID.'
broker=kafka
packages=(go github.com/cloudevents/sdk-go/{protocol/kafka_sarama/v2,v2}@v2.16.2)
command=(./consumer)
build=(build_go)
flags=(--header ce_specversion=1.0 --header 'ce_id=task-{n}' --header ce_type=task --header ce_source=/tasks)
