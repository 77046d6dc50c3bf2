framework='Laravel 8.83 (PHP)'
remedy='3 tries instead of 1'
server=redis
packages=(apt php-cli php-redis php-illuminate-{queue,redis,events,bus})
send='php ./consumer.php task-{n}'
command=(php ./consumer.php)
