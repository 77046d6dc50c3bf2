framework='Sarama 1.62.0 (Go)'
guide=https://github.com/IBM/sarama/blob/v1.62.0/consumer_group_example_test.go
surprise='By default, a group without a commit starts at the end of the topic (`Consumer.Offsets.Initial`). A restart before the first commit therefore skips the unfinished messages. The repository also has a longer example that starts at the oldest offset.'
broker=kafka
packages=(go github.com/IBM/sarama@v1.62.0)
command=(./consumer)
build=(build_go)
