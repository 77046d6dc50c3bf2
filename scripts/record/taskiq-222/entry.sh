framework='Taskiq 0.9.3 (Python)'
report=https://github.com/taskiq-python/taskiq/pull/222
summary='A task is acknowledged before it runs.'
hazard=crash
remedy='version 0.10.2. Taskiq also acknowledges a task that fails, so both tests use `SimpleRetryMiddleware`.'
broker=rabbitmq
if [ "$variant" = fixed ]; then version=0.10.2; else version=0.9.3; fi
packages=(pip "taskiq==$version" taskiq-aio-pika==0.4.0 aio-pika==9.3.0 pydantic==1.10.13)
command=(python3 ./consumer.py)
message='{"task_id": "{n}", "task_name": "work", "labels": {}, "args": ["task-{n}"], "kwargs": {}}'
