framework='Spring AMQP 4.2.1 with Spring Boot 4.2.1 (Java)'
guide=https://github.com/spring-projects/spring-amqp/blob/main/src/reference/antora/modules/ROOT/pages/introduction/quick-tour.adoc
broker=rabbitmq
packages=(maven org.springframework.boot:spring-boot-starter-rabbitmq:4.2.1)
command=(java -XX:TieredStopAtLevel=1 Consumer)
build=(javac -cp 'lib/*' Consumer.java work.java)
flags=(--header content-type=text/plain)
