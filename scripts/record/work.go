//go:build ignore

// The settings and the idempotent handler of every Go consumer.
package main

import (
	"log"
	"os"
	"strings"
	"sync"
)

var (
	queue = os.Getenv("QUEUE")
	fixed = os.Getenv("VARIANT") == "fixed"
	locks sync.Map // by key, so that different messages can overtake each other
)

func work(key string) {
	lock, _ := locks.LoadOrStore(key, new(sync.Mutex))
	lock.(*sync.Mutex).Lock()
	defer lock.(*sync.Mutex).Unlock()
	done, err := os.ReadFile("done.txt")
	check(err)
	if strings.Contains(string(done), key+"\n") {
		return
	}
	file, err := os.OpenFile("done.txt", os.O_APPEND|os.O_WRONLY, 0)
	check(err)
	_, err = file.WriteString(key + "\n")
	check(err)
	check(file.Close())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
