framework='BullMQ 5.81.6 (JavaScript)'
report=https://github.com/taskforcesh/bullmq/issues/121
summary='A job that is added twice runs twice, because each copy gets its own ID.'
hazard=resend
remedy='configuration: a `jobId` that is made from the data'
server=redis
packages=(npm bullmq@5.81.6)
send='node ./consumer.js task-{n}'
command=(node ./consumer.js)
probe='file: done.txt'
faults=(--strict=resend --only 'sent twice')
