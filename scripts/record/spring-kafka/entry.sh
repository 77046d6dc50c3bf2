framework='Spring for Apache Kafka 4.2.1 with Spring Boot 4.2.1 (Java)'
guide=https://github.com/spring-projects/spring-kafka/blob/main/spring-kafka-docs/src/main/antora/modules/ROOT/pages/quick-tour.adoc
broker=kafka
packages=(maven org.springframework.boot:spring-boot-starter-kafka:4.2.1)
command=(java -XX:TieredStopAtLevel=1 Consumer --spring.kafka.consumer.auto-offset-reset=earliest)
build=(javac -cp 'lib/*' Consumer.java work.java)
