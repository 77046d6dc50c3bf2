framework='Telegraf 1.37.2'
product='`amqp_consumer` writes to a file, which is flushed every 500 ms.'
broker=rabbitmq
packages=(go github.com/influxdata/telegraf@v1.37.2)
# The tags are Telegraf's own way to leave out unused plugins.
build=(go build -mod=mod -tags 'custom,inputs.amqp_consumer,outputs.file,parsers.influx,serializers.influx' github.com/influxdata/telegraf/cmd/telegraf)
message='tasks,key=task-{n} amount=100,note="long enough to keep its key when it is truncated"'
command=(./telegraf --config ./telegraf.conf)
flags=(--code github.com/influxdata/telegraf)
faults=(--allow duplicated)
