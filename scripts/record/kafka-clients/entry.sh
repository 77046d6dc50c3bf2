framework='Kafka client 4.4.0 (Java)'
guide=https://github.com/apache/kafka/blob/trunk/clients/src/main/java/org/apache/kafka/clients/consumer/KafkaConsumer.java
surprise='By default, a group without a commit starts at the end of the topic (`auto.offset.reset`). A restart before the first commit therefore skips the unfinished messages.'
broker=kafka
packages=(maven org.apache.kafka:kafka-clients:4.4.0)
command=(java -XX:TieredStopAtLevel=1 Consumer)
build=(javac -cp 'lib/*' Consumer.java work.java)
