# Each request names the line that mqlab must find for it.
require "socket"

unless ENV["AGAIN"] # as in `bundle exec`
  File.write(ARGV[1], "@first")
  exec({"AGAIN" => "1"}, "ruby", __FILE__, *ARGV)
end
conn = TCPSocket.new("127.0.0.1", ARGV[0])
conn.write("@direct")
Thread.new { conn.write_nonblock("@locked") }.join
File.write(ARGV[1], "@file")
