framework='Symfony Messenger 5.4 from Debian 12 (PHP)'
report=https://github.com/symfony/symfony/pull/64866
summary='A redelivered message is rejected first, and is lost if the failure transport is down.'
hazard=crash
remedy='configuration: no `RejectRedeliveredMessageMiddleware`'
broker=rabbitmq
packages=(apt php-cli php-amqp php-symfony-{messenger,amqp-messenger,event-dispatcher})
command=(php ./consumer.php)
