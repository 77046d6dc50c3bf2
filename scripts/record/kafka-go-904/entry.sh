framework='kafka-go 0.4.49 (Go)'
report=https://github.com/segmentio/kafka-go/issues/904
summary='With `LastOffset`, a restart skips the messages of a partition that has no commit yet.'
remedy='configuration: `StartOffset: FirstOffset`'
broker=kafka
packages=(go github.com/segmentio/kafka-go@v0.4.49)
command=(./consumer)
build=(build_go)
