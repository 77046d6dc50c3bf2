framework='amqp091-go 1.17.0 (Go)'
broker=rabbitmq
packages=(go github.com/rabbitmq/amqp091-go@v1.17.0)
command=(./consumer)
build=(build_go)
