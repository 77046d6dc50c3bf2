framework='db-scheduler 16.7.1 (Java)'
server=postgres
packages=(maven com.github.kagkarlsson:db-scheduler:16.7.1 org.postgresql:postgresql:42.7.15 com.zaxxer:HikariCP:6.3.0)
setup='psql --username postgres --file ./schema.sql'
send='java -XX:TieredStopAtLevel=1 Consumer task-{n}'
command=(java -XX:TieredStopAtLevel=1 Consumer)
build=(javac -cp 'lib/*' Consumer.java)
