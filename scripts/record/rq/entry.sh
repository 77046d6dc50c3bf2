framework='RQ 3.1.0 (Python)'
remedy='`Retry(max=3)`'
server=redis
packages=(pip rq==3.1.0 redis==8.2.1)
send='python3 ./consumer.py task-{n}'
command=(./bin/rq worker)
