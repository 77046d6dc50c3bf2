package brokers

import (
	"context"
)

// Partitioner is a driver whose topics consist of partitions, which RocketMQ calls queues.
type Partitioner interface {
	// PreparePartitions is Prepare for a single topic. A new topic gets a number of partitions, and an
	// existing topic keeps its own.
	PreparePartitions(ctx context.Context, at Address, d Destination, partitions int) error
	// PartitionOf returns the partition that the product's Java client chooses for a key.
	PartitionOf(key string, partitions int) int
}

// Measurer is the inspector of a Partitioner.
type Measurer interface {
	// Ends returns the offset after the last message of each partition.
	Ends(ctx context.Context, d Destination) ([]int64, error)
}

// Emptier is a driver that can make a real broker as good as new.
type Emptier interface {
	// Empty removes all that clients have declared and sent. They must have disconnected.
	Empty(ctx context.Context, at Address) error
}

// Divider is a driver whose broker can have a private part for a test, such as a virtual host.
type Divider interface {
	// AddPart creates a part that has the queues, routes and policies of an address, but none of its messages. It returns
	// the address of that part.
	AddPart(ctx context.Context, at Address, name string) (Address, error)
	// RemovePart removes a part with all that it holds. A missing part is not an error.
	RemovePart(ctx context.Context, at Address, name string) error
}

// Vacancy is an Emptier that can tell whether emptying a broker would destroy anything.
type Vacancy interface {
	Emptier
	// Occupant names something that a client has left in the broker, such as a topic, or returns "".
	Occupant(ctx context.Context, at Address) (string, error)
}

// Purger is a driver that can empty a queue.
type Purger interface {
	// Purge removes the messages that no consumer holds. A missing queue is not an error.
	Purge(ctx context.Context, at Address, d Destination) error
}
