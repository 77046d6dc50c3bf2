framework='Celery 5.7.0 with Requests 2.32.5 (Python)'
report=https://github.com/fossasia/eventyay/issues/2747
summary='A task calls a webhook without a timeout, so a server that never answers blocks the worker.'
hazard=hang
remedy='configuration: `timeout=30`'
broker=rabbitmq
packages=(pip celery==5.7.0 requests==2.32.5)
command=(python3 ./consumer.py)
message='[["task-{n}"], {}, {}]'
probe=mock
flags=(--header task=notify --header 'id=task-{n}' --header content-type=application/json --header content-encoding=utf-8 --mock localhost:12114)
faults=(--strict=hang --only 'no answer')
