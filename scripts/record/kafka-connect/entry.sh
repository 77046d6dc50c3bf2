framework='Kafka Connect 4.3.1 with FileStreamSink'
product='A standalone worker writes a topic to a file, and commits every second.'
broker=kafka
packages=(maven org.apache.kafka:connect-{runtime,file}:4.3.1)
command=(java -XX:TieredStopAtLevel=1 org.apache.kafka.connect.cli.ConnectStandalone ./worker.properties ./sink.properties)
faults=(--allow duplicated)
