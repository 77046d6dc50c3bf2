framework='Celery 5.7.0 (Python)'
guide=https://github.com/celery/celery/blob/main/docs/getting-started/first-steps-with-celery.rst
surprise='By design, a worker acknowledges a task when the task starts, so a crash during the task loses it. Celery offers `acks_late` for idempotent tasks.'
broker=rabbitmq
packages=(pip celery==5.7.0)
command=(python3 -m celery -A consumer worker --loglevel=INFO)
message='[["task-{n}"], {}, {}]'
flags=(--header task=consumer.handle --header 'id=task-{n}' --header content-type=application/json --header content-encoding=utf-8)
