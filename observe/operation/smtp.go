package operation

import (
	"bytes"

	"github.com/mqlab/mqlab/internal/lazy"
)

// Mail is the name of the operation that hands a mail to its server.
const Mail = "a mail"

// smtp follows RFC 5321. Only the dot at the end of a mail has an effect.
type smtp struct {
	mail   []byte // the envelope and the lines so far
	inData bool
	start  int // of the lines after DATA
}

var smtpGreeting = lazy.Regexp(`(?i)^(EHLO|HELO|LHLO) \S+\r\n`)

var smtpCommand = lazy.Regexp(`(?i)^(?:(MAIL|RSET)|(DATA)|(BDAT))\b`)

func (s *smtp) next(data []byte) (size int, ops []Operation, err error) {
	if size = bytes.IndexByte(data, '\n') + 1; size == 0 {
		return 0, nil, errShort
	}
	line := data[:size]
	switch command := smtpCommand().FindSubmatch(line); {
	case s.inData && string(bytes.TrimRight(line, "\r\n")) == ".":
		ops, *s = []Operation{{Protocol: SMTP, Name: Mail, Args: []string{string(s.mail), s.text()}}}, smtp{}
	case s.inData, command == nil:
	case command[1] != nil:
		s.mail = nil
	case command[2] != nil:
		s.inData, s.start = true, len(s.mail)+size
	default: // chunks, which few clients use
		return 0, nil, errGarbled
	}
	if len(s.mail) < largestMessage {
		s.mail = append(s.mail, line...)
	}
	return size, ops, nil
}

// text returns the decoded mail. The client has doubled each dot at the beginning of a line.
func (s *smtp) text() string {
	return MailText(bytes.ReplaceAll(s.mail[min(s.start, len(s.mail)):], []byte("\n.."), []byte("\n.")))
}
