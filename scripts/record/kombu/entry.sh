framework='Kombu 5.7.0 (Python)'
guide=https://github.com/celery/kombu#quick-overview
broker=rabbitmq
packages=(pip kombu==5.7.0)
command=(python3 ./consumer.py)
message='{"key": "task-{n}"}'
