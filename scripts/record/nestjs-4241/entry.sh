framework='NestJS 8.4.7 (JavaScript)'
report=https://github.com/nestjs/nest/issues/4241
summary='The error of an event handler never reaches KafkaJS, so the message is committed without a retry.'
hazard=errors
remedy='version 9.2.1'
broker=kafka
if [ "$variant" = fixed ]; then version=9.2.1; else version=8.4.7; fi
packages=(npm @nestjs/{common,core,microservices}@"$version" kafkajs@2.2.4 reflect-metadata@0.1.13 rxjs@7.8.2)
command=(node ./consumer.js)
