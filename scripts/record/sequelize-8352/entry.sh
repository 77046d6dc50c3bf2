framework='Sequelize 4.8.0 (JavaScript)'
report=https://github.com/sequelize/sequelize/issues/8352
summary='After a deadlock, `retry` repeats one statement, although the server has rolled back the whole transaction.'
hazard=errors
remedy='configuration: no `retry` for deadlocks, so the message comes again'
broker=rabbitmq
server='3306: mariadbd --no-defaults --user=$(id -un) --datadir="$PWD/data" --tmpdir="$PWD" --socket=socket --bind-address=127.0.0.1 --port={port} --skip-grant-tables --innodb-log-file-size=8M'
packages=(npm sequelize@4.8.0 mysql2@1.7.0 amqplib@2.4.4)
before=(mkdir data)
setup='mariadb --no-defaults --host 127.0.0.1 --execute "CREATE DATABASE shop; USE shop; CREATE TABLE paid (id varchar(64) PRIMARY KEY); CREATE TABLE shipped LIKE paid"'
probe='mysql://app@127.0.0.1/shop: SELECT id FROM paid'
command=(node ./consumer.js)
faults=(--only deadlock)
