framework='Spring AMQP 3.2.5 (Java)'
report=https://github.com/spring-projects/spring-amqp/issues/3079
summary='On a transacted channel, messages that finish during a graceful shutdown get no ack and return to the queue.'
hazard=shutdown
remedy='version 3.2.6'
broker=rabbitmq
if [ "$variant" = fixed ]; then version=3.2.6; else version=3.2.5; fi
packages=(maven org.springframework.amqp:spring-rabbit:"$version")
command=(java -XX:TieredStopAtLevel=1 Consumer)
build=(javac -cp 'lib/*' Consumer.java work.java)
faults=(--only SIGTERM)
