package pulsar

// Command types (PulsarApi.proto, BaseCommand). The type number is also the number of the
// field that holds the command.
const (
	Connect            = 2
	Connected          = 3
	Subscribe          = 4
	Producer           = 5
	Send               = 6
	SendReceipt        = 7
	SendError          = 8
	Message            = 9
	Ack                = 10
	Flow               = 11
	Unsubscribe        = 12
	Success            = 13
	Error              = 14
	CloseProducer      = 15
	CloseConsumer      = 16
	ProducerSuccess    = 17
	Ping               = 18
	Pong               = 19
	Redeliver          = 20
	Partitions         = 21
	PartitionsResponse = 22
	Lookup             = 23
	LookupResponse     = 24
	ActiveConsumer     = 31
	AckResponse        = 38
	EndTransaction     = 56

	EndTransactionResponse = 57
)
