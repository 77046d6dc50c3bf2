framework='Dramatiq 2.2.1 (Python)'
guide=https://github.com/Bogdanp/dramatiq#quickstart
broker=rabbitmq
packages=(pip 'dramatiq[rabbitmq]==2.2.1')
command=(python3 -m dramatiq consumer)
message=''
flags=(--send 'python3 -m consumer task-{n}')
