framework='Dramatiq 2.2.1 (Python)'
guide=https://github.com/Bogdanp/dramatiq#quickstart
surprise='The race is in the shared handler, not in Dramatiq. The worker has several processes by default, so after a connection cut a second one can get the message while the first is still at work.'
broker=rabbitmq
packages=(pip 'dramatiq[rabbitmq]==2.2.1')
command=(python3 -m dramatiq consumer)
message=''
flags=(--send 'python3 -m consumer task-{n}')
