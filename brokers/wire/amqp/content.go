package amqp

import "encoding/binary"

// Properties are the basic properties of a message.
type Properties struct {
	ContentType, ContentEncoding                  string
	Headers                                       Table
	DeliveryMode, Priority                        uint8
	CorrelationID, ReplyTo, Expiration, MessageID string
	Timestamp                                     uint64 // in seconds since 1970
	Type, UserID, AppID, ClusterID                string

	present uint16 // presence flags, from the high bit; a zero value can be present
}

const (
	hasHeaders    = 1 << 13
	hasExpiration = 1 << 8
)

func (p *Properties) all() []any {
	return []any{&p.ContentType, &p.ContentEncoding, &p.Headers, &p.DeliveryMode, &p.Priority, &p.CorrelationID, &p.ReplyTo,
		&p.Expiration, &p.MessageID, &p.Timestamp, &p.Type, &p.UserID, &p.AppID, &p.ClusterID}
}

// With returns a copy with the headers replaced.
func (p Properties) With(headers Table) Properties {
	p.Headers, p.present = headers, p.present|hasHeaders
	return p
}

// WithoutExpiration returns a copy that never expires.
func (p Properties) WithoutExpiration() Properties {
	p.Expiration, p.present = "", p.present&^hasExpiration
	return p
}

func (p *Properties) read(d *decoder) {
	p.present = uint16(d.number(2))
	if p.present&3 != 0 { // the continuation bit and the unused bit
		d.fail(SyntaxError, "malformed content header")
	}
	for i, to := range p.all() {
		if p.present&(1<<(15-i)) != 0 {
			d.argument(to)
		}
	}
}

func (p *Properties) append(b []byte) []byte {
	b = binary.BigEndian.AppendUint16(b, p.present)
	for i, from := range p.all() {
		if p.present&(1<<(15-i)) != 0 {
			b = appendArgument(b, from)
		}
	}
	return b
}

// Command is a method with the message that some methods carry.
type Command struct {
	Method
	Message Properties
	Body    []byte
}

const classBasic = 60

// Append adds the command as frames of at most frameMax octets.
func (c *Command) Append(b []byte, channel uint16, frameMax int) []byte {
	b = c.Method.Append(b, channel)
	if !c.hasContent() {
		return b
	}
	header := binary.BigEndian.AppendUint64([]byte{0, classBasic, 0, 0}, uint64(len(c.Body)))
	b = AppendFrame(b, FrameHeader, channel, c.Message.append(header))
	for body := c.Body; len(body) > 0; {
		n := min(len(body), frameMax-frameOverhead)
		b = AppendFrame(b, FrameBody, channel, body[:n])
		body = body[n:]
	}
	return b
}

func (c *Command) hasContent() bool {
	switch c.ID {
	case BasicPublish, BasicReturn, BasicDeliver, BasicGetOk:
		return true
	}
	return false
}

// Assembly reassembles a channel's commands from the frames of a single direction.
type Assembly struct {
	MaxBody uint64 // in octets; 0 for no limit

	open    *Command // the command whose content is incomplete
	headed  bool
	missing uint64 // octets of the body
}

// Add takes the channel's next frame. It returns the command that the frame
// completes, if any; an error is an *Error.
func (a *Assembly) Add(f Frame) (*Command, error) {
	var err *Error
	switch {
	case a.open == nil && f.Kind == FrameMethod:
		c := &Command{}
		if err := c.parse(f.Payload); err != nil || !c.hasContent() {
			return c, err
		}
		a.open, a.headed = c, false
		return nil, nil
	case a.open == nil:
		return nil, Errorf(UnexpectedFrame, "expected method frame, got non method frame instead")
	case !a.headed && f.Kind == FrameHeader:
		err = a.header(f.Payload)
	case !a.headed:
		err = Errorf(UnexpectedFrame, "expected content header for class %d, got non content header frame instead", classBasic)
	case f.Kind == FrameBody:
		err = a.body(f.Payload)
	default:
		err = Errorf(UnexpectedFrame, "expected content body, got non content body frame instead")
	}
	if err != nil {
		err.Cause = a.open.ID
		return nil, err
	}
	if a.missing > 0 {
		return nil, nil
	}
	c := a.open
	a.open = nil
	return c, nil
}

func (a *Assembly) header(payload []byte) *Error {
	d := &decoder{b: payload}
	class, weight := d.number(2), d.number(2)
	a.missing, a.headed = d.number(8), true
	switch {
	case d.err != nil || weight != 0:
		return Errorf(FrameError, "malformed content header")
	case class != classBasic:
		return Errorf(UnexpectedFrame, "expected content header for class %d, got one for class %d instead", classBasic, class)
	case a.MaxBody > 0 && a.missing > a.MaxBody:
		return Errorf(PreconditionFailed, "message size %d is larger than configured max size %d", a.missing, a.MaxBody)
	}
	a.open.Message.read(d)
	if d.finish() != nil {
		return Errorf(SyntaxError, "malformed content header")
	}
	return nil
}

// body allocates in proportion to the data received and never trusts the size in the header.
func (a *Assembly) body(part []byte) *Error {
	if uint64(len(part)) > a.missing {
		return Errorf(FrameError, "content body is larger than the octets announced")
	}
	if a.open.Body == nil {
		a.open.Body = make([]byte, 0, min(a.missing, uint64(len(part))*4))
	}
	a.open.Body = append(a.open.Body, part...)
	a.missing -= uint64(len(part))
	return nil
}
