package freeport

import (
	"fmt"
	"net"
	"testing"
)

func TestListenAvoidsTheProgramsPorts(t *testing.T) {
	for port := 0; port < 1<<16; port += 3 {
		ReserveMentioned(fmt.Sprintf("POST http://localhost:%d/pay", port))
	}
	for range 100 {
		ln, err := Listen(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if port := ln.Addr().(*net.TCPAddr).Port; ln.Close() != nil || port%3 == 0 {
			t.Fatalf("mqlab has taken port %d", port)
		}
	}
}

func TestDefaultPortOfMongoDBIsReserved(t *testing.T) {
	if !Reserved(27017) {
		t.Error("a broker may take port 27017")
	}
}
