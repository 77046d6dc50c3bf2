# Defines the job for the worker. As a script, adds a job.
require "sidekiq"

class Work
  include Sidekiq::Worker

  def perform(key)
    File.write("done/#{key}", "")
  end
end

if !Sidekiq.server?
  Work.perform_async(ARGV[0])
elsif ENV["VARIANT"] == "fixed"
  require "sidekiq-reliable-fetch"
  Sidekiq::ReliableFetch.setup_reliable_fetch!(Sidekiq)
end
