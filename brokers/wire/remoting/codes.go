package remoting

// The requests, by their codes in org.apache.rocketmq.remoting.protocol.RequestCode.
const (
	SendMessage      = 10
	PullMessage      = 11
	QueryMessage     = 12
	QueryOffset      = 14
	UpdateOffset     = 15
	CreateTopic      = 17
	ChangeConfig     = 25
	RuntimeInfo      = 28
	SearchOffset     = 29
	MaxOffset        = 30
	MinOffset        = 31
	EarliestTime     = 32
	Heartbeat        = 34
	Unregister       = 35
	SendBack         = 36
	EndTransaction   = 37
	ConsumerList     = 38
	CheckTransaction = 39 // from the broker to a producer
	ConsumersChanged = 40 // from the broker to a group's members
	LockQueues       = 41
	UnlockQueues     = 42
	CheckClient      = 46
	Route            = 105
	ClusterInfo      = 106
	CreateGroup      = 200
	Connections      = 203
	DeleteGroup      = 207
	DeleteInBroker   = 215
	DeleteInNames    = 216
	SendShort        = 310 // SendMessage with single-letter field names
	SendBatch        = 320 // SendShort with several messages in the body
	LitePull         = 361 // PullMessage from a lite pull consumer
)

// The responses, by their codes in org.apache.rocketmq.remoting.protocol.ResponseCode.
const (
	Success        = 0
	SystemError    = 1
	SystemBusy     = 2 // the request timed out in the server's queue, unprocessed
	NotSupported   = 3
	IllegalMessage = 13
	NoPermission   = 16
	TopicMissing   = 17
	PullNotFound   = 19
	PullRetry      = 20
	PullMoved      = 21
	QueryNotFound  = 22
	NotSubscribed  = 24
	GroupMissing   = 26
	BadParameter   = 29
	NotOnline      = 206 // the group has no member
)

// Transaction flags (org.apache.rocketmq.common.sysflag.MessageSysFlag). Half marks a
// half message. Commit and Rollback are values of EndTransaction's commitOrRollback
// field.
const (
	Half     = 1 << 2
	Commit   = 2 << 2
	Rollback = 3 << 2
)
