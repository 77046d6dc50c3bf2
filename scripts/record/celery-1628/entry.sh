framework='Celery 5.7.0 (Python)'
report=https://github.com/celery/celery/issues/1628
summary='Even with `acks_late`, a task whose child process dies is acknowledged, by design.'
hazard=workers
remedy='configuration: `reject_on_worker_lost`. Celery also acknowledges a task that fails, so both tests use `autoretry_for`.'
broker=rabbitmq
packages=(pip celery==5.7.0)
command=(python3 ./consumer.py)
message='[["task-{n}"], {}, {}]'
flags=(--header task=work --header 'id=task-{n}' --header content-type=application/json --header content-encoding=utf-8)
faults=(--stop group)
