framework='RabbitMQ client 5.25.0 (Java)'
report=https://github.com/Stratio/spark-rabbitmq/pull/35
summary='With `autoAck`, a message leaves the queue before the program has stored it, as documented.'
hazard=crash
remedy='configuration: no `autoAck`, with an ack after the work and a nack after an error'
broker=rabbitmq
packages=(maven com.rabbitmq:amqp-client:5.25.0)
command=(java -XX:TieredStopAtLevel=1 Consumer)
build=(javac -cp 'lib/*' Consumer.java work.java)
