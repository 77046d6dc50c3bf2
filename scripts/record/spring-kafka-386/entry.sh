framework='Spring for Apache Kafka 3.3.10 (Java)'
report=https://github.com/spring-projects/spring-kafka/issues/386
summary='A listener hands its records to a thread pool, which rejects them when it is full.'
hazard=crash
remedy='configuration: `CallerRunsPolicy`. A crash can still lose the records in the pool.'
broker=kafka
packages=(maven org.springframework.kafka:spring-kafka:3.3.10)
command=(java -XX:TieredStopAtLevel=1 Consumer)
build=(javac -cp 'lib/*' Consumer.java work.java)
faults=(--all --only 'large backlog')
