framework='sqs-consumer 11.6.0 (JavaScript)'
report=https://github.com/bbc/sqs-consumer/issues/218
summary='By default, the visibility timeout is not extended, so a long task is delivered again while it runs.'
hazard=slow
remedy='configuration: `heartbeatInterval`'
server=sqs
packages=(npm sqs-consumer@11.6.0 @aws-sdk/client-sqs@3.750.0)
setup='node ./consumer.js create'
send='node ./consumer.js task-{n}'
command=(node ./consumer.js)
probe='file: done.txt'
faults=(--strict=slow --only slow)
