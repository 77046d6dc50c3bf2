framework='NATS JetStream, nats-py 2.17.0'
server=nats
packages=(pip nats-py==2.17.0)
setup='python3 ./consumer.py create'
send='python3 ./consumer.py task-{n}'
command=(python3 ./consumer.py)
