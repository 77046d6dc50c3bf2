framework='kafka-clients 4.4.0 (Java)'
report=https://github.com/apache/openwhisk/issues/1013
summary='An exception from a commit ends the consumer.'
hazard=connection
remedy='other calls: the loop catches the exception'
broker=kafka
packages=(maven org.apache.kafka:kafka-clients:4.4.0)
command=(java -XX:TieredStopAtLevel=1 Consumer)
build=(javac -cp 'lib/*' Consumer.java work.java)
faults=(--only 'commit refused')
