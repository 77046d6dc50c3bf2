framework='kafka-go 0.4.49 (Go)'
report=https://github.com/segmentio/kafka-go/issues/626
summary='`ReadMessage` commits before the program has handled the message, as documented.'
remedy='other calls: `FetchMessage`, then `CommitMessages`'
broker=kafka
packages=(go github.com/segmentio/kafka-go@v0.4.49)
command=(./consumer)
build=(build_go)
