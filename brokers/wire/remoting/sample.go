package remoting

import (
	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/message"
)

// ofStorage matches the properties that tell the broker how to store a message, or that the broker adds. With them, a
// copy would be delayed, or wait for a commit.
var ofStorage = lazy.Regexp(`^(WAIT|DELAY|TIMER_\w+|__STARTDELIVERTIME|TRAN_\w+|TRANSACTION_CHECK_TIMES|__transactionId__|PGROUP|` +
	`REAL_TOPIC|REAL_QID|CLUSTER|MSG_REGION|TRACE_ON)$`)

// Sample returns all that a producer has put into the message for its consumers.
func (m Message) Sample() message.Sample {
	const keys, tags = "KEYS", "TAGS"
	s := message.New(m.Topic, []byte(m.Properties[keys]), m.Body)
	s.Tag = m.Properties[tags]
	for _, f := range message.FieldsOf(m.Properties) {
		if f.Name != keys && f.Name != tags && !ofStorage().MatchString(f.Name) {
			s.Headers = append(s.Headers, f)
		}
	}
	return s
}
