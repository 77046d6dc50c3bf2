framework='Redis Streams, redis-py 8.2.1'
remedy='`XAUTOCLAIM`'
server=redis
packages=(pip redis==8.2.1)
setup='redis-cli XGROUP CREATE tasks workers 0 MKSTREAM'
send='redis-cli XADD tasks "*" key task-{n}'
command=(python3 ./consumer.py)
