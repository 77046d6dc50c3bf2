// Package timing holds every wait and every threshold of the engine. Each number stands for a single
// idea, which several waits may share.
package timing

import "time"

// What many waits assume.
const (
	// slack multiplies a measured time. A new instance or a busy machine may take twice as long.
	slack = 2
	// periods is the wait for anything that recurs, such as a timer or a poll, which may just have been missed.
	periods = 2
	// Reaction bounds the time in which a program or a broker reacts to a signal, a thaw or a change of connections.
	Reaction = time.Second
	// Promptly bounds a step that should follow at once, such as the commit after the work, on a busy machine.
	Promptly = 250 * time.Millisecond
	// patienceShare is the part of the patience for a wait that must end first, so that the better reason wins.
	patienceShare = 2
	// longestBackoff bounds a growing pause between two attempts.
	longestBackoff = time.Second
)

// How often the engine checks.
const (
	// Tick is the pause between two checks of a condition. Every fault waits for several conditions.
	Tick = 4 * time.Millisecond
	// SurveyEvery is the least pause between two questions to the broker or to a probe, which share the CPU.
	SurveyEvery = 50 * time.Millisecond
	// SurveyAfter is the silence before the first question. A busy program needs no question.
	SurveyAfter = 20 * time.Millisecond
	// CheckServers is the pause between two checks of the test's servers. Each check opens a connection.
	CheckServers = 2 * time.Second
	// PeekAfter is the time that a program with messages in hand gets before each look, which may lock its
	// database.
	PeekAfter = 250 * time.Millisecond
	// lookPause is the pause between two looks, in durations of a look. A slow probe then
	// leaves half of the time to the program.
	lookPause = 2
)

// How long the engine waits for the program.
const (
	// DefaultPatience bounds the wait for a start or for the next finished message. It outlasts a
	// lock that expires after a minute.
	DefaultPatience = 70 * time.Second
	// healthyWork and healthyStarts make the time in which a healthy program starts and finishes
	// its messages. A start on a busy machine takes longer than the measured start.
	healthyWork   = 5 * time.Second
	healthyStarts = 3
	// LongWait is the time without progress after which the user learns what the engine waits for.
	LongWait = healthyWork
	// GuessAfter is how long a starting program may miss its broker, or read only other queues.
	GuessAfter = 10 * time.Second
	// DistrustAfter is how long a program may refuse the proxy's certificate before the test ends.
	DistrustAfter = 10 * time.Second
	// Grace is the default time to end after the stop signal, as in Docker.
	Grace = 10 * time.Second
	// StubbornGrace replaces Grace for a planned stop once the program has ignored the stop signal.
	StubbornGrace = time.Second
	// LastOutput bounds the wait for the output of an instance that has ended.
	LastOutput = time.Second
	// restartShare lets the pause between two starts grow with the time without progress, so that a crash loop
	// leaves CPU to the other processes.
	restartShare = 2
)

// How long the engine waits for the broker.
const (
	// BrokerTimeout bounds a request to the broker. A broker that has just started is slow.
	BrokerTimeout = 30 * time.Second
	// CloseTimeout bounds the wait for the connections of an ended program. A connection that
	// stays longer belongs to a process that the command did not start.
	CloseTimeout = 10 * time.Second
	// LeaveTimeout bounds the removal of a program from its groups.
	LeaveTimeout = 10 * time.Second
	// droppedAfter is how long the queue must be empty before an owed message counts as dropped.
	// A requeued message is in no counter for a moment.
	droppedAfter = 500 * time.Millisecond
	// GatherTimeout bounds the wait for a whole batch. A broker may hand out less than the prefetch.
	GatherTimeout = 500 * time.Millisecond
	// WithholdFor bounds the delay of an empty fetch, which must not run into the client's timeout.
	WithholdFor = 250 * time.Millisecond
)

// How long nothing must move before the program is at rest.
const (
	// LeastQuiet is the shortest silence that counts as rest. It outlasts a thread switch.
	LeastQuiet = 20 * time.Millisecond
	// leastSettle is the shortest silence after which a missing message counts as lost.
	leastSettle = time.Second
	// lateDuplicate is the shortest silence in the last look if every message is done.
	lateDuplicate = 500 * time.Millisecond
	// longSettle replaces leastSettle where no measurement helps: in the baseline run, and for a
	// background worker whose lease may have to expire first.
	longSettle = 12 * time.Second
	// OutboxWait is how long a publisher may take for its first event. A slower relay needs --settle.
	OutboxWait = 12 * time.Second
	// recoveryLooks lengthens the wait for a missing message between two faults. The wait may be short, because
	// only the last look decides.
	recoveryLooks = 100 * time.Millisecond
	// missingLags is the wait for a missing message, in measured lags.
	missingLags = 3
	// marginPercent lengthens a measured time, which varies from message to message.
	marginPercent = 25
)

// How the engine recognizes a timer that acknowledges.
const (
	// SlowTimer is the delay from which the engine does not wait for a commit between two faults.
	SlowTimer = time.Second
	// NoticeableWait is the shortest delay that shows a timer, and not a busy machine.
	NoticeableWait = 40 * time.Millisecond
	// unlikelyDelays bounds a period, in delays of an ack. Two short delays rule out a long period.
	unlikelyDelays = 20
	// plausiblePeriod is a period that no short delay rules out.
	plausiblePeriod = 250 * time.Millisecond
)

// How a fault holds a write, so that an ack can overtake the write.
const (
	// periodPercent lengthens the hold for a timer, which fires a little late. A busy machine can delay
	// a fast timer by whole periods, so that hold grows by latePeriods, up to lateTimer.
	periodPercent = 10
	latePeriods   = 2
	lateTimer     = 500 * time.Millisecond
	// holdBudget is the total time for which writes are held longer than a measured timer needs.
	holdBudget = 6 * time.Second
	// BusyHold is how much longer a hold or a wait for rest lasts if the program's threads never sleep.
	BusyHold = time.Second
	// MostHolds bounds the writes that a fault holds, for a handler with hundreds of log lines.
	MostHolds = 24
)

// How a fault makes two handlers overlap.
const (
	// rebalance lengthens the wait for a new member of a group. The other member learns of it with its
	// next heartbeat, and then finishes its batch and its fetch.
	rebalance = 25 * time.Second
	// HeartbeatWait outlasts the usual interval of a member's heartbeats.
	HeartbeatWait = healthyWork
	// TimedAck outlasts the usual interval at which a worker reports its position.
	TimedAck = 65 * time.Second
	// MostMeetings bounds the changes that two instances make in lockstep.
	MostMeetings = 48
	// MostMisses ends the lockstep. An instance that does not come usually waits for the other's lock.
	MostMisses = 2
	// leastInterval is the least time between two messages while an instance joins or leaves.
	leastInterval = 25 * time.Millisecond
	// backlogTime is the work that a backlog holds, within leastBacklog and mostBacklog messages.
	backlogTime  = time.Second
	leastBacklog = 3
	mostBacklog  = 3 * Several
	// FullBacklog bounds the messages that wait for two instances in the sandbox.
	FullBacklog = mostBacklog + Several
	// RefillRate speeds the traffic up while a backlog shrinks. The measured pace of the handler is rough.
	RefillRate = 3
	// refillTime is the time in which traffic makes a backlog.
	refillTime = 300 * time.Millisecond
	// MostTraffic bounds the messages that are sent while an instance joins or leaves.
	MostTraffic = 600
)

// How the engine calls a service.
const (
	// firstRetry is the first pause between two attempts of a request.
	firstRetry = 25 * time.Millisecond
	// Outage is the default bound of an outage. It outlasts three attempts of 3 s each, which is the
	// default of RocketMQ's client, and four attempts with pauses that double from a second.
	Outage = 15 * time.Second
	// WarmUp is how long a new instance may answer a request with 503.
	WarmUp = 10 * time.Second
	// MostReply bounds the bytes of an answer that are kept to describe a failure.
	MostReply = 2048
)

// EndlessDeliveries of a malformed message need no further wait.
const EndlessDeliveries = 200

// How many messages a fault gets, and when.
const (
	// Several is the size of a batch. The names of the faults say "six".
	Several = 6
	// Few is the size of the batch of the rare faults. Their names say "5".
	Few = 5
	// Latecomers arrive before a restart, so that the redelivered batch differs from the first batch.
	Latecomers = 2
	// TwinMessages gives a batch to each of two instances.
	TwinMessages = 2 * Several
	// LargestSample shows work that is done for every hundredth message. Without --all, sampleTime bounds the
	// sample of a slower handler, and a sample below leastSample shows no more than a batch.
	LargestSample = 120
	sampleTime    = 3 * time.Second
	leastSample   = 3 * Several
	// mostPerPeriod bounds steady traffic for a slow timer.
	mostPerPeriod = 250
	// pauseShare puts a SIGTERM into the middle of a pause, and leastDelay after its beginning.
	pauseShare = 2
	leastDelay = time.Millisecond
	// NextStep is the time in which a handler comes to its next step.
	NextStep = 100 * time.Millisecond
	// RetryShare divides the count of a moment that has not come, because acks may have merged.
	RetryShare = 2
)

// How far the search goes.
const (
	// MostUnits bounds the crashes of the search, and the errors of each kind, without --all.
	MostUnits = 128
	// MostPoints bounds the errors of --fail-writes, and the kills of a worker, that are tried without --all.
	MostPoints = 32
	// MostOccasional bounds the points around work that only some messages cause.
	MostOccasional = 16
	// MostOfAKind bounds the faults of any further search, such as the second kills or the lost answers.
	MostOfAKind = 8
	// MostHalvings bounds the crashes between turning points. Timers can make any two crashes differ.
	MostHalvings = 12
	// FewAlike is how often a moment may occur and still be tried each time.
	FewAlike = 4
	// KindWords is how many words tell two kinds of work apart. Five reach the table of a statement.
	KindWords = 5
	// MostRewrites bounds the crashes at start-up, where a program may rewrite every stored message.
	MostRewrites = 4
	// RecentStarts is how many of the latest instances must all have made such a write.
	RecentStarts = 3
)

// When the engine calls something a loop, and how much it keeps.
const (
	// CrashLoop is how many ends without progress are more than bad luck.
	CrashLoop = 3
	// Introductions bounds the requests that make a producer known to its broker. A request may reach
	// an instance that is about to end.
	Introductions = 3
	// FutileStarts is how many ends without progress show that a restart does not help. A message that is handled at
	// each start has circled by then.
	FutileStarts = Circling + 2
	// Circling is how many deliveries of a message are still no loop.
	Circling = 6
	// MostWork bounds the different moments that count as movement for a message. A program that
	// writes random names for ever must come to rest too.
	MostWork = 100
	// LongestLine bounds the memory for the line of a trial.
	LongestLine = 100_000
	// MostMoments bounds the timeline of a trial. Changes may fill only half, so that the acks fit.
	MostMoments = 20_000
	// lastLookFaults estimates the duration of the last look, in faults.
	lastLookFaults = 2
)
