framework='BullMQ 5.81.6 (JavaScript)'
server=redis
packages=(npm bullmq@5.81.6)
send='node ./consumer.js task-{n}'
command=(node ./consumer.js)
