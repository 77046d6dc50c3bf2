package runner

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
)

// sinkOf opens a sink with this plan. The returned function closes the sink and returns its log as
// "status order answer". lines can buffer an element per log line.
func sinkOf(t *testing.T, p scenario.SinkPlan, lines chan struct{}) (*sink, func() []string) {
	t.Helper()
	l := sceneLab(t, head+"  - {name: setup}\n")
	l.Scenario.Sink = p
	k, err := openSink(t.Context(), l, t.TempDir(), func() { lines <- struct{}{} })
	if err != nil {
		t.Fatal(err)
	}
	return k, func() (log []string) {
		t.Helper()
		err := k.close(func(l evidence.LogLine) {
			if !l.Own() || l.Broken != nil {
				t.Errorf("the sink wrote %q: %v", l.Text, l.Broken)
			}
			log = append(log, strings.TrimSpace(strings.Join([]string{l.Get("status"), l.Get("aggregateId"), l.Get("answer") + l.Get("known")}, " ")))
		})
		if err != nil {
			t.Error(err)
		}
		return log
	}
}

// call requests an effect or, without a body, asks whether the effect happened.
func call(ctx context.Context, t *testing.T, k *sink, order string, ask bool) (string, error) {
	t.Helper()
	method, body, url := http.MethodPost, `{"messageId":"m-`+order+`","aggregateId":"`+order+`"}`, k.address
	if ask {
		method, body, url = http.MethodGet, "", k.address+"?aggregateId="+order+"&key="+order
	}
	r, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Close = true
	r.Header.Set("Idempotency-Key", order)
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", err
	}
	defer answer.Body.Close() //nolint:errcheck // the body was read
	b, err := io.ReadAll(answer.Body)
	return strings.TrimSpace(answer.Status + " " + string(b)), err
}

func TestSink(t *testing.T) {
	for idempotent, again := range map[bool]string{false: "effect_done a", true: "effect_repeated a"} {
		k, log := sinkOf(t, scenario.SinkPlan{Idempotent: idempotent}, make(chan struct{}, 9))
		for range 2 {
			if said, err := call(t.Context(), t, k, "a", false); err != nil || said != "200 OK" {
				t.Errorf("it answered %q, %v", said, err)
			}
		}
		for order, want := range map[string]string{"a": "200 OK true", "b": "200 OK false"} {
			if said, err := call(t.Context(), t, k, order, true); err != nil || said != want {
				t.Errorf("the lookup of %s returned %q, %v", order, said, err)
			}
		}
		if got := log(); !slices.Equal(got[:3], []string{"listening", "effect_done a", again}) || len(got) != 5 {
			t.Errorf("idempotent %v: logged %q", idempotent, got)
		}
	}
}

// The sink remembers an effect even if the response fails.
func TestSinkAnswersWrong(t *testing.T) {
	for how, want := range map[string]struct{ line, known string }{
		scenario.AnswerRefuse: {"effect_refused a", "200 OK false"},
		scenario.AnswerCut:    {"effect_done a cut", "200 OK true"},
		scenario.AnswerLate:   {"effect_done a late", "200 OK true"}, // its client has died by then
	} {
		t.Run(how, func(t *testing.T) {
			lines := make(chan struct{}, 9)
			k, log := sinkOf(t, scenario.SinkPlan{Answer: how}, lines)
			<-lines
			if k.idle() == "" {
				t.Error("a fault that did not strike must spoil the run")
			}
			ctx, die := context.WithCancel(t.Context())
			defer die()
			if how == scenario.AnswerLate {
				go func() { // ends after the effect, before the response
					<-lines
					die()
				}()
			}
			if said, err := call(ctx, t, k, "a", false); err == nil && !strings.HasPrefix(said, "503") {
				t.Errorf("it answered %q", said)
			}
			if said, err := call(t.Context(), t, k, "a", true); err != nil || said != want.known {
				t.Errorf("the later lookup returned %q, %v", said, err)
			}
			if why := k.idle(); why != "" {
				t.Error(why)
			}
			if got := log(); got[1] != want.line {
				t.Errorf("logged %q, want %q", got, want.line)
			}
		})
	}
}
