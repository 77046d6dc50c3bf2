framework='Kafka Connect 4.3.1 with FileStreamSink'
product=https://github.com/apache/kafka/blob/trunk/connect/file/src/main/java/org/apache/kafka/connect/file/FileStreamSinkTask.java
surprise='The connector is [meant for demos](https://github.com/apache/kafka/pull/11908), not for production. It writes through a `PrintStream`, which does not throw on an error, so Connect commits a record whose write has failed.'
broker=kafka
packages=(maven org.apache.kafka:connect-{runtime,file}:4.3.1)
command=(java -XX:TieredStopAtLevel=1 org.apache.kafka.connect.cli.ConnectStandalone ./worker.properties ./sink.properties)
faults=(--allow duplicated --only error)
