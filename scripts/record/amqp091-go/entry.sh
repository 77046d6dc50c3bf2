framework='amqp091-go 1.17.0 (Go)'
guide=https://github.com/rabbitmq/rabbitmq-tutorials/blob/main/go/receive.go
surprise='The first tutorial uses auto-ack, so a stop loses the messages that are delivered but unfinished. The program also keeps waiting after a connection cut. The repository also has a longer example with manual acks.'
broker=rabbitmq
packages=(go github.com/rabbitmq/amqp091-go@v1.17.0)
command=(./consumer)
build=(build_go)
