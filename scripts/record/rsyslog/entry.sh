framework='rsyslog 8.2302 with imkafka, from Debian 12'
product='A topic goes to a file.'
broker=kafka
packages=(apt rsyslog-kafka)
command=(/usr/sbin/rsyslogd -n -i NONE -f ./rsyslog.conf)
faults=(--allow duplicated)
