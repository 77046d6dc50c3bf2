framework='Stripe client 16.1.0 (Python)'
report=https://github.com/pinax/pinax-stripe-light/pull/494
summary='A Celery task that creates a charge and is repeated needs its own idempotency key.'
hazard=effects
remedy='configuration: an `idempotency_key` that is made from the message. Three quick retries do not outlast an outage of the provider, so both tests use `max_retries=None`.'
broker=rabbitmq
packages=(pip celery==5.7.0 stripe==16.1.0)
command=(python3 ./consumer.py)
message='[["task-{n}"], {}, {}]'
flags=(--header task=charge --header 'id=task-{n}' --header content-type=application/json --header content-encoding=utf-8 --mock localhost:12111)
faults=(--strict=effects)
