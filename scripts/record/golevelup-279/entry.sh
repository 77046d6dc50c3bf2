framework='@golevelup/nestjs-rabbitmq 9.0.2 (JavaScript)'
report=https://github.com/golevelup/nestjs/issues/279
summary='A body that is not JSON fails before the handler, and by default returns to the queue without end.'
hazard=malformed
remedy='configuration: `errorBehavior: NACK`. This also rejects a message after any other error, so the queue needs a dead-letter exchange.'
broker=rabbitmq
packages=(npm @golevelup/nestjs-rabbitmq@9.0.2 @nestjs/{common,core}@11.2.12 reflect-metadata@0.2.2 rxjs@7.8.2)
command=(node ./consumer.js)
message='{"key": "task-{n}", "text": "a body that is long enough to keep its key"}'
faults=(--strict=malformed)
