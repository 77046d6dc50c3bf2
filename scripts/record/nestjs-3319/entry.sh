framework='NestJS 6.8.5 (JavaScript)'
report=https://github.com/nestjs/nest/issues/3319
summary='The option `noAck: false` has no effect.'
hazard=crash
remedy='version 6.9.0'
broker=rabbitmq
if [ "$variant" = fixed ]; then version=6.9.0; else version=6.8.5; fi
packages=(npm @nestjs/{common,core,microservices}@"$version" amqp-connection-manager@3.2.0 amqplib@0.10.9 reflect-metadata@0.1.13 rxjs@6.5.3)
command=(node ./consumer.js)
message='{"pattern": "task", "data": "task-{n}"}'
