framework='Kafka Streams 4.4.0'
product='A count in RocksDB goes to a topic, with `exactly_once_v2`.'
broker=kafka
packages=(maven org.apache.kafka:kafka-streams:4.4.0 org.slf4j:slf4j-simple:1.7.36)
before=(mkdir tmp) # RocksDB unpacks its library at each start
command=(java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djava.io.tmpdir=tmp -Dorg.slf4j.simpleLogger.defaultLogLevel=warn Counts)
build=(javac -cp 'lib/*' Counts.java)
flags=(--create totals)
faults=(--ignore tmp --ignore streams-state)
