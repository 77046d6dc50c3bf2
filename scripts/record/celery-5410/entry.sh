framework='Celery 5.7.0 (Python)'
report=https://github.com/celery/celery/issues/5410
summary='By default, sending a task returns without an error although RabbitMQ has not taken the task.'
hazard=connection
remedy='configuration: `confirm_publish`'
broker=rabbitmq
packages=(pip celery==5.7.0)
request='POST http://127.0.0.1:PORT/tasks'
command=(python3 ./producer.py)
faults=(--retry)
