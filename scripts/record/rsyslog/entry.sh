framework='rsyslog 8.2302 with imkafka, from Debian 12'
product=https://github.com/rsyslog/rsyslog/blob/master/plugins/imkafka/imkafka.c
surprise='By design, [a queue](https://www.rsyslog.com/doc/concepts/queues.html) decouples an input from its outputs. By default, that queue is in memory, and a timer commits the offsets. A crash while the output is blocked therefore loses the committed messages in the queue.'
broker=kafka
packages=(apt rsyslog-kafka)
command=(/usr/sbin/rsyslogd -n -i NONE -f ./rsyslog.conf)
faults=(--allow duplicated)
