$stdout.sync = true
pipe, _writer = IO.pipe
mutex = Mutex.new
now = -> { Process.clock_gettime(Process::CLOCK_MONOTONIC) }
{
  sleep: -> { sleep 3600 },
  thread: -> { Thread.new { sleep 3600 }.join },
  condition: -> { mutex.synchronize { ConditionVariable.new.wait(mutex, 3600) } },
  select: -> { IO.select([pipe], nil, nil, 3600) }
}.each do |name, wait|
  monotonic, wall = now.call, Time.now
  puts 'waiting'
  wait.call
  puts "#{name} #{(now.call - monotonic).to_i} #{(Time.now - wall).to_i}"
end
