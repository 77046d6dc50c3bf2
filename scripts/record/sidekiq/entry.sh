framework='Sidekiq 6.4.1 (Ruby)'
remedy='the gem `gitlab-sidekiq-fetcher`'
server=redis
packages=(apt ruby-sidekiq ruby-gitlab-sidekiq-fetcher)
send='ruby ./consumer.rb task-{n}'
command=(sidekiq --require ./consumer.rb)
