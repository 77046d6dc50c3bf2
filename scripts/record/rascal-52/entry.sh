framework='Rascal 4.4.0 (JavaScript)'
report=https://github.com/onebeyond/rascal/issues/52
summary='The broker cancels a consumer, which then sits idle until it is restarted.'
hazard=broker
remedy='version 10.2.6'
broker=rabbitmq
if [ "$variant" = fixed ]; then version=10.2.6; else version=4.4.0; fi
packages=(npm rascal@"$version" amqplib@0.10.9)
command=(node ./consumer.js)
faults=(--strict=broker --only cancels)
flags=(--header content-type=text/plain)
