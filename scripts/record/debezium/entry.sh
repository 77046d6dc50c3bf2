framework='Debezium Engine 3.7.1'
product='A table of PostgreSQL goes to a file. The offsets are saved after each batch.'
server='postgres wal_level=logical'
packages=(maven io.debezium:debezium-{embedded,connector-postgres}:3.7.1.Final org.slf4j:slf4j-{api,simple}:2.0.17)
setup='psql --username postgres --command "CREATE TABLE outbox (id serial PRIMARY KEY, payload text)"'
send="psql --username postgres --command \"INSERT INTO outbox (payload) VALUES ('task-{n}')\""
command=(java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn Relay ./relay.properties)
build=(javac -proc:none -cp 'lib/*' Relay.java)
flags=(--code org.apache.kafka.connect)
faults=(--allow duplicated --ignore offsets.dat --ignore done.txt.line.source)
