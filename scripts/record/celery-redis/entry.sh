framework='Celery 5.7.0 (Python)'
remedy='none; `acks_late`, `reject_on_worker_lost` and `autoretry_for` help'
server=redis
packages=(pip celery==5.7.0 redis==8.2.1)
send='python3 ./consumer.py task-{n}'
command=(python3 -m celery --app consumer worker --concurrency 1)
