framework='huey-django-orm 24.10.24.0 (Python)'
report=https://github.com/avryhof/huey_django_orm/issues/8
summary='The lock around fetching a task covers only threads, so two processes can run the same task.'
hazard=instances
remedy='other calls: a storage that fetches with `select_for_update`'
server=postgres
packages=(pip huey-django-orm==24.10.24.0 huey==2.5.2 django==4.2.16 psycopg2-binary==2.9.13)
setup='python3 ./consumer.py migrate'
send='python3 ./consumer.py task-{n}'
command=(python3 ./consumer.py)
probe='file: done.txt'
faults=(--strict=instances --only frozen)
