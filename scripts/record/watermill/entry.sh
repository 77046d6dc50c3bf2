framework='Watermill 1.5.2 with watermill-amqp 3.0.2 (Go)'
guide=https://github.com/ThreeDotsLabs/watermill/blob/master/_examples/pubsubs/amqp/main.go
broker=rabbitmq
packages=(go github.com/ThreeDotsLabs/watermill@v1.5.2 github.com/ThreeDotsLabs/watermill-amqp/v3@v3.0.2)
command=(./consumer)
build=(build_go)
