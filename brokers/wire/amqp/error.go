package amqp

import "fmt"

// Reply codes.
const (
	NoRoute            = 312
	AccessRefused      = 403
	NotFound           = 404
	ResourceLocked     = 405
	PreconditionFailed = 406
	FrameError         = 501
	SyntaxError        = 502
	CommandInvalid     = 503
	ChannelError       = 504
	UnexpectedFrame    = 505
	NotAllowed         = 530
	NotImplemented     = 540
)

// Error is an AMQP exception. A soft error closes the channel, a hard error the connection.
type Error struct {
	Code  uint16
	Text  string
	Cause ID // the method that failed, 0 when there is none
}

// Errorf formats an error as RabbitMQ does: name, dash, explanation, at most 255
// octets with an ellipsis.
func Errorf(code uint16, format string, args ...any) *Error {
	text := codeName(code) + " - " + fmt.Sprintf(format, args...)
	if len(text) > maxShort {
		text = text[:maxShort-3] + "..."
	}
	return &Error{Code: code, Text: text}
}

func codeName(code uint16) string {
	return map[uint16]string{
		AccessRefused: "ACCESS_REFUSED", NotFound: "NOT_FOUND", ResourceLocked: "RESOURCE_LOCKED",
		PreconditionFailed: "PRECONDITION_FAILED", FrameError: "FRAME_ERROR", SyntaxError: "SYNTAX_ERROR",
		CommandInvalid: "COMMAND_INVALID", ChannelError: "CHANNEL_ERROR", UnexpectedFrame: "UNEXPECTED_FRAME",
		NotAllowed: "NOT_ALLOWED", NotImplemented: "NOT_IMPLEMENTED",
	}[code]
}

// Error returns the code and the text.
func (e *Error) Error() string { return fmt.Sprintf("%d %s", e.Code, e.Text) }

// Hard reports whether the error closes the connection.
func (e *Error) Hard() bool { return e.Code >= 500 }

// Close returns the method that reports e to the peer; id is ConnectionClose or ChannelClose.
func (e *Error) Close(id ID) Method {
	return Method{ID: id, ReplyCode: e.Code, ReplyText: e.Text, Cause: e.Cause}
}
