framework='RocketMQ client 5.5.0 (Java)'
guide=https://github.com/apache/rocketmq/blob/develop/example/src/main/java/org/apache/rocketmq/example/quickstart/Consumer.java
surprise='Tested twice. In the first test, mqlab still saw a message waiting 70 s after an outage of the broker. The cause is unknown.'
broker=rocketmq
packages=(maven org.apache.rocketmq:rocketmq-client:5.5.0)
command=(java -XX:TieredStopAtLevel=1 Consumer)
build=(javac -cp 'lib/*' Consumer.java work.java)
