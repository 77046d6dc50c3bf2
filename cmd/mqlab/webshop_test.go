package main

import (
	"context"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
)

// webshop appends each order to orders.txt, and then tells the event log. A failed event is only logged.
func webshop() {
	appendBodies("SHOP", "orders.txt", func(r *http.Request, order string) {
		event, err := http.NewRequestWithContext(r.Context(), http.MethodPut, "http://"+os.Getenv("EVENTS"), strings.NewReader(order))
		if err != nil {
			log.Fatal(err)
		}
		if answer, err := http.DefaultClient.Do(event); err != nil || answer.Body.Close() != nil {
			log.Print("the event is lost: ", err)
		}
	})
}

// submit BODY URL is a caller that prints nothing, like curl -sf.
func submit() {
	request, err := http.NewRequestWithContext(context.Background(), http.MethodPost, os.Args[2], strings.NewReader(os.Args[1]))
	if err != nil {
		log.Fatal(err)
	}
	if answer, err := http.DefaultClient.Do(request); err != nil || answer.Body.Close() != nil || answer.StatusCode != http.StatusOK {
		os.Exit(22)
	}
}

// eventlog appends each event to events.txt.
func eventlog() { appendBodies("EVENTS", "events.txt", func(*http.Request, string) {}) }

// appendBodies serves the address in a variable. With TOKEN, a request needs that token.
func appendBodies(variable, file string, then func(*http.Request, string)) {
	log.Fatal(http.ListenAndServe(os.Getenv(variable), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if token := os.Getenv("TOKEN"); r.Method == http.MethodPost && r.Header.Get("X-Token") != token {
			http.Error(w, "who are you?", http.StatusForbidden)
			return
		}
		body, err := io.ReadAll(r.Body)
		if err == nil {
			err = appendLine(file, body)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		then(r, string(body))
	})))
}
