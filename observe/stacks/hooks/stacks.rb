# Runs on a thread that stands before a write, and reports the stacks of all threads; see note.go.
# The code shares the scope of the interrupted method, so it must assign no variable.
begin
  ::File.open("/dev/null", "wb") do |null|
    null.syswrite("mqlab ruby\n" + ([::Thread.current] | ::Thread.list).map { |thread|
      thread.backtrace_locations.to_a.map { |place| "#{place.lineno} #{place.absolute_path}\n" }.join
    }.join("\n"))
  end
rescue ::StandardError
  nil
end
