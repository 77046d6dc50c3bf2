# Each request names the line that mqlab must find for it.
require "socket"

conn = TCPSocket.new("127.0.0.1", ARGV[0])
conn.write("@direct")
Thread.new { conn.write_nonblock("@locked") }.join
File.write(ARGV[1], "@file")
