package scheduler

import (
	"context"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/kafka"
	"github.com/mqlab/mqlab/brokers/pulsar"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/brokers/rocketmq"
	"github.com/mqlab/mqlab/expected"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/scenario"
)

func TestQueue(t *testing.T) {
	const (
		basic     = "rocketmq/basic"
		dedicated = "rocketmq/broker-kill"
		crash     = "rocketmq/consumer-crash"
		retry     = "rocketmq/retry-dlq"
		frozen    = "rocketmq/slow-consumer"
	)
	all := []string{basic, dedicated, crash, retry, frozen}
	registry := brokers.NewRegistry(rabbitmq.Driver{}, kafka.Driver{}, rocketmq.Driver{}, pulsar.Driver{})
	jobs, err := scenario.NewCatalogue(labs.Files(), expected.Files(), registry).LoadAll(all)
	if err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		workers int
		takers  []int // the workers that ask for a job, in order
		want    []string
	}{
		"a single worker keeps the order":        {1, []int{0, 0, 0, 0, 0}, all},
		"busy and waiting labs run side by side": {2, []int{0, 1, 0, 1, 0}, []string{dedicated, retry, basic, frozen, crash}},
		"worker 0 takes waiting labs last":       {2, []int{0, 0, 0, 0, 0}, []string{dedicated, basic, crash, retry, frozen}},
		"worker 1 takes busy labs last":          {2, []int{1, 1, 1, 1, 1}, []string{retry, frozen, dedicated, basic, crash}},
	} {
		q := newQueue(jobs, tt.workers)
		var got []string
		for n, worker := range tt.takers {
			i, started, ok := q.take(worker)
			if !ok || started != n+1 {
				t.Fatalf("%s: take number %d returned %d, %v", name, n+1, started, ok)
			}
			got = append(got, jobs[i].ID)
		}
		if _, _, more := q.take(0); more || !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q (more jobs: %v), want %q", name, got, more, tt.want)
		}
	}
}

func TestNoLabStartsAfterAnInterruption(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var ran []int
	each(ctx, []*scenario.Lab{{}, {}, {}}, 1, func(index, started int) {
		ran = append(ran, index)
		if started == 2 {
			cancel()
		}
	})
	if !slices.Equal(ran, []int{0, 1}) {
		t.Errorf("the labs %v ran, want the first two", ran)
	}
}
