framework='KafkaJS 1.13.0 (JavaScript)'
report=https://github.com/tulios/kafkajs/pull/874
summary='A graceful stop does not commit the finished messages of the last batch.'
hazard=shutdown
remedy='version 1.14.0'
broker=kafka
if [ "$variant" = fixed ]; then version=1.14.0; else version=1.13.0; fi
packages=(npm kafkajs@"$version")
command=(node ./consumer.js)
faults=(--only SIGTERM)
