framework='RocketMQ client 5.5.0 (Java)'
guide=https://github.com/apache/rocketmq/blob/develop/example/src/main/java/org/apache/rocketmq/example/quickstart/Consumer.java
broker=rocketmq
packages=(maven org.apache.rocketmq:rocketmq-client:5.5.0)
command=(java -XX:TieredStopAtLevel=1 Consumer)
build=(javac -cp 'lib/*' Consumer.java work.java)
