framework='Redmine 5.0.4'
product='A new issue leads to a mail. SQLite and WEBrick.'
packages=(apt redmine redmine-sqlite ruby-webrick)
variables=(RAILS_ENV=production SECRET_KEY_BASE=only-for-this-test)
before=(./instance.sh)
request='POST http://127.0.0.1:PORT/issues.json'
message='{"issue": {"project_id": 1, "subject": "task-{n}"}}'
command=(sh -c 'exec bundle exec rackup --server webrick --env production --host 127.0.0.1 --port $PORT')
flags=(--header "Authorization=Basic $(printf admin:admin | base64)" --mock smtp://localhost:12525 --event mock)
