framework='pg-boss 10.4.2 (JavaScript)'
server=postgres
packages=(npm pg-boss@10.4.2)
setup='node ./consumer.js create'
send='node ./consumer.js task-{n}'
command=(node ./consumer.js)
