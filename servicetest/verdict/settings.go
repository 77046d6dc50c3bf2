package verdict

import (
	"slices"
	"strings"
)

// setting is the cure for some causes in a program that uses a library. It only replaces an advice.
type setting struct {
	library string // the beginning of an entry of History.Libraries
	causes  []*cause
	applies func(remedy) bool // nil if the causes are enough
	advice  string
}

const (
	springKafka  = "org/springframework/kafka"
	springRabbit = "org/springframework/amqp"
	celeryAck    = "set task_acks_late = True, so that Celery acknowledges a task only after it has run"
)

// settings has the frameworks before the clients that they use.
func settings() []setting {
	earlyCommit, lostAtStart := []*cause{timerCommit, committedEarly}, []*cause{startsAtLatest}
	return []setting{
		{"celery", []*cause{neverReturned}, remedy.struckInFetch, "no setting closes this gap: Celery takes a task from Redis, " +
			"and records it as unacknowledged in a second step; RabbitMQ and SQS keep a task until its ack"},
		{"celery", []*cause{neverReturned, ackedEarly}, remedy.struckAtWork, celeryAck},
		{"celery", []*cause{workerLost}, nil, celeryAck + ", and task_reject_on_worker_lost = True"},
		{"celery", []*cause{errorSwallowed}, nil, "let the exception leave the task, and give the task autoretry_for; " +
			"without it, Celery acknowledges a task that has raised an exception"},
		{"celery", []*cause{overran}, remedy.hasJobs, "keep visibility_timeout above the slowest task: as a setting of its own, " +
			"in broker_transport_options and in result_backend_transport_options; or let the database refuse the second copy with a unique key"},
		{"sidekiq", []*cause{neverReturned}, remedy.struckOnce, "Sidekiq's basic fetch removes a job from Redis before it runs; " +
			"use super_fetch of Sidekiq Pro, or a gem with a reliable fetch"},
		{"bullmq", []*cause{overran}, nil, "keep the worker's lockDuration above the longest time for which a job blocks the event loop, " +
			"or let the database refuse the second copy with a unique key"},
		{"bullmq", []*cause{parked}, remedy.crashed, "raise the worker's maxStalledCount, because BullMQ fails a job that has stalled more often"},
		{"bullmq", []*cause{givenUp}, nil, "give the job more than one of its attempts, and do not set removeOnFail"},
		{springRabbit, []*cause{autoAck}, nil, "set spring.rabbitmq.listener.simple.acknowledge-mode=auto, " +
			"with which Spring acknowledges after your listener has returned"},
		{springRabbit, []*cause{discarded}, remedy.hasErred, "give the queue a dead-letter exchange, or let Spring requeue the message: " +
			"default-requeue-rejected=true, and no retry that ends in a rejection"},
		{springKafka, []*cause{timerCommit}, nil, "set spring.kafka.consumer.enable-auto-commit=false, so that Spring commits after your listener has returned"},
		{springKafka, lostAtStart, nil, "set spring.kafka.consumer.auto-offset-reset=earliest"},
		{springKafka, []*cause{errorSwallowed}, remedy.hasRetried, "give DefaultErrorHandler a DeadLetterPublishingRecoverer or a BackOff without a limit; " +
			"by default it skips a record after ten attempts"},
		{"kafka", []*cause{timerCommit}, nil, "pass enable_auto_commit=False to KafkaConsumer, and call commit() after the work"},
		{"kafka", lostAtStart, nil, `pass auto_offset_reset="earliest" to KafkaConsumer`},
		{"aiokafka", []*cause{timerCommit}, nil, "pass enable_auto_commit=False to AIOKafkaConsumer, and await commit() after the work"},
		{"aiokafka", lostAtStart, nil, `pass auto_offset_reset="earliest" to AIOKafkaConsumer`},
		{"kafkajs", earlyCommit, nil, "let the handler await its work, and commit an offset only when all messages below that offset are done"},
		{"kafkajs", lostAtStart, nil, "subscribe with fromBeginning: true"},
		{"github.com/segmentio/kafka-go", earlyCommit, nil, "call CommitMessages only after the work, and read with FetchMessage, because ReadMessage commits at once"},
		{"github.com/segmentio/kafka-go", lostAtStart, nil, "set StartOffset: kafka.FirstOffset in the ReaderConfig"},
		{"github.com/twmb/franz-go", []*cause{timerCommit}, nil, "pass kgo.DisableAutoCommit(), and call CommitRecords after the work"},
		{"github.com/ibm/sarama", earlyCommit, nil, "call MarkMessage only when the work of that message and of all earlier ones is done"},
		{"github.com/ibm/sarama", lostAtStart, nil, "set Consumer.Offsets.Initial = sarama.OffsetOldest"},
	}
}

// settingFor returns the advice that names a setting of the program's libraries, or "".
func (t Test) settingFor(f *finding) string {
	for _, s := range settings() {
		uses := slices.ContainsFunc(t.libraries, func(name string) bool { return name == s.library || strings.HasPrefix(name, s.library+"/") })
		cures := slices.ContainsFunc(s.causes, func(c *cause) bool { return c.word == f.Cause })
		if uses && cures && (s.applies == nil || s.applies(t.remedyFor(f))) {
			return s.advice
		}
	}
	return ""
}

// struckInFetch reports whether the fault has struck a request to the job queue before the worker had changed anything.
func (r remedy) struckInFetch() bool {
	next, exact := r.trial.Next()
	return exact && r.trial.After == "" && next.Target == r.profile.Jobs.Server
}

// struckAtWork reports whether the fault has struck the handler itself.
func (r remedy) struckAtWork() bool {
	next, exact := r.trial.Next()
	return !r.hasJobs() || exact && next.Works() && !r.profile.Bookkeeping(next)
}

// struckOnce is false for a second crash, which can lose a job in spite of a reliable fetch.
func (r remedy) struckOnce() bool { return r.trial.Again == "" }

func (r remedy) hasJobs() bool { return r.profile.Source.Jobs }

func (r remedy) crashed() bool { return r.trial.FaultKind().Error == "" }

func (r remedy) hasErred() bool { return r.harmed != nil && r.harmed.Work.Erred }

// hasRetried reports whether a step has failed more than once for the harmed message.
func (r remedy) hasRetried() bool { return r.trial.Refusals > 1 }
