framework='Pulsar client 4.2.4 (Java)'
report=https://github.com/apache/pulsar/issues/10890
summary='After a kill, messages come again although `acknowledge` has returned.'
hazard=crash
remedy='configuration: `isAckReceiptEnabled(true)` and an `acknowledgmentGroupTime` of 0'
broker=pulsar
packages=(maven org.apache.pulsar:pulsar-client:4.2.4)
command=(java -XX:TieredStopAtLevel=1 Consumer)
build=(javac -proc:none -cp 'lib/*' Consumer.java work.java)
# This kill comes before a write, when acknowledge has returned for every finished message.
faults=(--only 'amid six messages')
