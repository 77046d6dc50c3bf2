// Each request names the line that mqlab must find for it.
package main

import (
	"bufio"
	"net"
	"net/http"
	"os"
)

func main() {
	conn, _ := net.Dial("tcp", "127.0.0.1:"+os.Args[1])
	conn.Write([]byte("@direct"))
	inlined(conn)
	w := bufio.NewWriter(conn)
	w.WriteString("@" + "flushed")
	w.Flush() // @flushed
	http.Get("http://127.0.0.1:" + os.Args[1] + "/@handed")
}

func inlined(conn net.Conn) { conn.Write([]byte("@inlined")) }
