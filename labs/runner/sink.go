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

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
)

// maxEffect bounds a request to the sink, in bytes.
const maxEffect = 1 << 20

// sink is the external service that receives the consumers' side effects. The sink lives for the
// whole run, so a consumer can look up the effects of its predecessors. Each effect is logged
// before the response is sent, so a consumer crash cannot hide an effect.
type sink struct {
	plan    scenario.SinkPlan
	message string // ID of the message that the fault applies to
	common  []scenario.Pair
	server  http.Server
	address string
	served  chan error
	told    func() // called when there are new lines

	mu    sync.Mutex
	known map[string]bool // idempotency keys
	wrong int             // number of faulty responses so far
	lines []string        // not yet in the evidence

	log    *os.File // log and number belong to the run loop
	number int
}

// openSink starts the sink on a free port. told is called from other goroutines.
func openSink(ctx context.Context, l *scenario.Lab, dir string, told func()) (*sink, error) {
	k := &sink{
		plan:   l.Scenario.Sink,
		told:   told,
		known:  map[string]bool{},
		served: make(chan error, 1),
		common: []scenario.Pair{{Key: "level", Value: "INFO"}, {Key: "service", Value: scenario.Sink}, {Key: "product", Value: l.Product}, {Key: "lab", Value: l.Name}},
	}
	k.message = l.Fixtures[k.plan.Message].Envelope.MessageID
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("open the sink: %w", err)
	}
	if k.log, err = os.Create(filepath.Join(dir, scenario.Sink+scenario.OutSuffix)); err != nil {
		return nil, errors.Join(fmt.Errorf("open the sink's log: %w", err), listener.Close())
	}
	k.address = "http://" + listener.Addr().String() + "/effects"
	mux := http.NewServeMux()
	mux.HandleFunc("POST /effects", k.affect)
	mux.HandleFunc("GET /effects", k.answer)
	k.server.Handler = mux
	k.write("listening", scenario.Effect{})
	k.told()
	go func() { k.served <- k.server.Serve(listener) }() // ends with close
	return k, nil
}

// affect handles a request for an effect and applies the planned fault.
func (k *sink) affect(w http.ResponseWriter, r *http.Request) {
	var e scenario.Effect
	b, err := io.ReadAll(io.LimitReader(r.Body, maxEffect)) // net/http detects a disconnect only after the body is read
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
	case scenario.AnswerRefuse:
		http.Error(w, "not now", http.StatusServiceUnavailable)
	case scenario.AnswerLate:
		<-r.Context().Done() // wait until the client gives up or dies
	case scenario.AnswerCut:
		w.Header().Set("Content-Length", "1000")
		w.Write([]byte("{")) //nolint:errcheck // the response is aborted anyway
		panic(http.ErrAbortHandler)
	}
}

// do performs and logs the effect, and returns the fault to apply to the response.
func (k *sink) do(e scenario.Effect, key string) (wrong string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	faultsLeft := k.plan.Answer != "" && k.wrong < max(1, k.plan.Times)
	targeted := k.message == "" || k.message == e.MessageID
	if faultsLeft && targeted {
		k.wrong++
		wrong = k.plan.Answer
	}
	switch {
	case wrong == scenario.AnswerRefuse:
		k.write("effect_refused", e)
		return wrong
	case k.plan.Idempotent && k.known[key]:
		k.write("effect_repeated", e, scenario.Pair{Key: "answer", Value: wrong})
		return wrong
	}
	k.known[key] = true
	k.write("effect_done", e, scenario.Pair{Key: "answer", Value: wrong})
	return wrong
}

// answer tells a client whether an idempotency key is known.
func (k *sink) answer(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	k.mu.Lock()
	known := k.known[q.Get("key")]
	k.write("effect_asked", scenario.Effect{MessageID: q.Get("messageId"), AggregateID: q.Get("aggregateId")}, scenario.Pair{Key: "known", Value: fmt.Sprint(known)})
	k.mu.Unlock()
	k.told()
	fmt.Fprint(w, known) //nolint:errcheck // a disconnected client asks again
}

// write queues a log line. The caller must hold k.mu.
func (k *sink) write(status string, e scenario.Effect, pairs ...scenario.Pair) {
	all := append([]scenario.Pair{{Key: "timestamp", Value: time.Now().UTC().Format("2006-01-02T15:04:05.000000000Z")}}, k.common...)
	for _, p := range append([]scenario.Pair{{Key: "messageId", Value: e.MessageID}, {Key: "aggregateId", Value: e.AggregateID}}, pairs...) {
		if p.Value != "" {
			all = append(all, p)
		}
	}
	k.lines = append(k.lines, scenario.Line{Prefix: scenario.Sink, Pairs: append(all, scenario.Pair{Key: "status", Value: status})}.String())
}

// record appends the queued lines to the log and passes each to line.
func (k *sink) record(line func(evidence.LogLine)) error {
	k.mu.Lock()
	lines := k.lines
	k.lines = nil
	k.mu.Unlock()
	for _, text := range lines {
		if _, err := k.log.WriteString(text + "\n"); err != nil {
			return fmt.Errorf("write the sink's log: %w", err)
		}
		k.number++
		line(evidence.ReadLine(scenario.Sink, scenario.Sink+scenario.OutSuffix, k.number, text))
	}
	return nil
}

// close stops the sink, aborts open requests and records the remaining lines.
func (k *sink) close(line func(evidence.LogLine)) error {
	err := k.server.Close()
	if served := <-k.served; !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	return errors.Join(err, k.record(line), k.log.Close())
}

// idle describes a planned sink fault that did not strike often enough, or returns "".
func (k *sink) idle() string {
	k.mu.Lock()
	defer k.mu.Unlock()
	if want := max(1, k.plan.Times); k.plan.Answer != "" && k.wrong < want {
		return fmt.Sprintf("the sink's fault (%s) did not strike: %d of %d", k.plan.Answer, k.wrong, want)
	}
	return ""
}
