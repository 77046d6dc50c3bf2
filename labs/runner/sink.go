package runner

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// maxEffect bounds a request to the sink, in bytes.
const maxEffect = 1 << 20

// sink is the service that the consumers' effects go to. It lives as long as the run,
// so that what one consumer did there another one can ask for. An effect stands in the
// log before its answer goes out: who has the answer, or dies of it, has left its line.
type sink struct {
	plan    labs.SinkPlan
	message string // the id of the one about which it goes wrong
	common  []labs.Pair
	server  http.Server
	address string
	served  chan error
	told    func() // there are new lines

	mu    sync.Mutex
	known map[string]bool // idempotency keys
	wrong int             // how often an answer went wrong
	lines []string        // not yet in the evidence

	log    *os.File // of the running goroutine, as all below
	number int
}

// openSink serves the sink on a port of its own. told is called from other goroutines.
func openSink(ctx context.Context, l *labs.Lab, dir string, told func()) (*sink, error) {
	k := &sink{plan: l.Scenario.Sink, told: told, known: map[string]bool{}, served: make(chan error, 1),
		common: []labs.Pair{{Key: "level", Value: "INFO"}, {Key: "service", Value: labs.Sink}, {Key: "product", Value: l.Product}, {Key: "lab", Value: l.Name}}}
	k.message = l.Fixtures[k.plan.Message].Envelope.MessageID
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("open the sink: %w", err)
	}
	if k.log, err = os.Create(filepath.Join(dir, labs.Sink+labs.OutSuffix)); err != nil {
		return nil, errors.Join(fmt.Errorf("open the sink's log: %w", err), listener.Close())
	}
	k.address = "http://" + listener.Addr().String() + "/effects"
	mux := http.NewServeMux()
	mux.HandleFunc("POST /effects", k.affect)
	mux.HandleFunc("GET /effects", k.answer)
	k.server.Handler = mux
	k.write("listening", labs.Effect{})
	k.told()
	go func() { k.served <- k.server.Serve(listener) }() // ends with close
	return k, nil
}

// affect does what a consumer asks for, unless the plan says otherwise.
func (k *sink) affect(w http.ResponseWriter, r *http.Request) {
	var e labs.Effect
	b, err := io.ReadAll(io.LimitReader(r.Body, maxEffect)) // to its end, or nobody notices that the client goes
	if err == nil {
		err = json.Unmarshal(b, &e)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	wrong := k.do(e, r.Header.Get("Idempotency-Key"))
	k.told()
	switch wrong {
	case labs.AnswerRefuse:
		http.Error(w, "not now", http.StatusServiceUnavailable)
	case labs.AnswerLate:
		<-r.Context().Done() // its client has given up, or died
	case labs.AnswerCut:
		w.Header().Set("Content-Length", "1000")
		w.Write([]byte("{")) //nolint:errcheck // it breaks off here anyway
		panic(http.ErrAbortHandler)
	}
}

// do is the effect and its line. It returns what goes wrong with the answer.
func (k *sink) do(e labs.Effect, key string) (wrong string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.plan.Answer != "" && k.wrong < max(1, k.plan.Times) && (k.message == "" || k.message == e.MessageID) {
		k.wrong++
		wrong = k.plan.Answer
	}
	switch {
	case wrong == labs.AnswerRefuse:
		k.write("effect_refused", e)
		return wrong
	case k.plan.Idempotent && k.known[key]:
		k.write("effect_repeated", e, labs.Pair{Key: "answer", Value: wrong})
		return wrong
	}
	k.known[key] = true
	k.write("effect_done", e, labs.Pair{Key: "answer", Value: wrong})
	return wrong
}

// answer says whether an effect was done under a key.
func (k *sink) answer(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	k.mu.Lock()
	known := k.known[q.Get("key")]
	k.write("effect_asked", labs.Effect{MessageID: q.Get("messageId"), AggregateID: q.Get("aggregateId")}, labs.Pair{Key: "known", Value: fmt.Sprint(known)})
	k.mu.Unlock()
	k.told()
	fmt.Fprint(w, known) //nolint:errcheck // who has gone asks again
}

// write adds a line, whose lock the caller has.
func (k *sink) write(status string, e labs.Effect, pairs ...labs.Pair) {
	all := append([]labs.Pair{{Key: "timestamp", Value: time.Now().UTC().Format("2006-01-02T15:04:05.000000000Z")}}, k.common...)
	for _, p := range append([]labs.Pair{{Key: "messageId", Value: e.MessageID}, {Key: "aggregateId", Value: e.AggregateID}}, pairs...) {
		if p.Value != "" {
			all = append(all, p)
		}
	}
	k.lines = append(k.lines, labs.Line{Prefix: labs.Sink, Pairs: append(all, labs.Pair{Key: "status", Value: status})}.String())
}

// record puts the new lines into the log and hands them on.
func (k *sink) record(line func(evidence.LogLine)) error {
	k.mu.Lock()
	lines := k.lines
	k.lines = nil
	k.mu.Unlock()
	for _, text := range lines {
		if _, err := k.log.WriteString(text + "\n"); err != nil {
			return fmt.Errorf("keep the sink's log: %w", err)
		}
		k.number++
		line(evidence.ReadLine(labs.Sink, labs.Sink+labs.OutSuffix, k.number, text))
	}
	return nil
}

// close ends the sink with whoever still waits for an answer, and records the rest.
func (k *sink) close(line func(evidence.LogLine)) error {
	err := k.server.Close()
	if served := <-k.served; !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	return errors.Join(err, k.record(line), k.log.Close())
}

// idle says that what was to go wrong with the sink did not, or nothing.
func (k *sink) idle() string {
	k.mu.Lock()
	defer k.mu.Unlock()
	if want := max(1, k.plan.Times); k.plan.Answer != "" && k.wrong < want {
		return fmt.Sprintf("the sink's answer did not go wrong (%s): %d of %d", k.plan.Answer, k.wrong, want)
	}
	return ""
}
