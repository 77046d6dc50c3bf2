package amqp

import (
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// RabbitMQ's default tuning values.
const (
	maxChannels      = 2047
	heartbeatSeconds = 60
)

// stage is a connection's lifecycle state, which only advances.
type stage int

const (
	starting stage = iota // connection.start is sent
	tuning                // logged in, connection.tune is sent
	opening               // tuned
	running               // open
	closing               // we sent connection.close and wait for the answer
)

// greet checks the protocol header and responds with connection.start.
func (c *conn) greet() error {
	hello, err := c.frames.Greeting()
	if err != nil {
		return err
	}
	if string(hello) != wire.Greeting {
		c.out.Add(func(b []byte) []byte { return append(b, wire.Greeting...) })
		return errors.New("not AMQP 0-9-1")
	}
	c.send(0, wire.Command{Method: wire.Method{ID: wire.ConnectionStart, VersionMinor: 9, Mechanisms: []byte("PLAIN AMQPLAIN"), Locales: []byte("en_US"),
		Properties: wire.Fields("product", "mqlab embedded", "version", standin.Version, "information", "a simulated broker for labs, not a RabbitMQ node",
			"capabilities", wire.Fields("publisher_confirms", true, "basic.nack", true, "consumer_cancel_notify", true,
				"authentication_failure_close", true, "per_consumer_qos", true))}})
	return nil
}

// method handles a method on channel 0.
func (c *conn) method(payload []byte) error {
	m, err := wire.ParseMethod(payload)
	switch {
	case c.stage == closing && m.ID == wire.ConnectionCloseOk:
		return errAnswered
	case c.stage == closing && m.ID != wire.ConnectionClose:
		return nil
	case err != nil:
		return err
	case m.ID == wire.ConnectionClose && c.stage >= opening: // requeue before responding
		c.shut()
		c.send(0, wire.Command{Method: wire.Method{ID: wire.ConnectionCloseOk}})
		return errDone
	case m.ID == wire.ConnectionStartOk && c.stage == starting:
		err = c.login(&m)
	case m.ID == wire.ConnectionTuneOk && c.stage == tuning:
		err = c.tune(&m)
	case m.ID == wire.ConnectionOpen && c.stage == opening:
		err = c.open(&m)
	case m.ID>>16 != wire.ConnectionOpen>>16:
		err = wire.Errorf(wire.CommandInvalid, "method %d.%d on channel 0", m.ID>>16, uint16(m.ID))
	case c.b.methods[m.ID].name != "":
		err = notServed(c.b.methods[m.ID].name)
	default:
		err = wire.Errorf(wire.ChannelError, "unexpected method in this state of the connection")
	}
	return withCause(m.ID, err)
}

// credentials returns the login in a connection.start-ok.
func credentials(m *wire.Method) (user, password string, err error) {
	switch m.Mechanism {
	case "PLAIN":
		if parts := strings.Split(string(m.Response), "\x00"); len(parts) == 3 && parts[0] == "" {
			return parts[1], parts[2], nil
		}
	case "AMQPLAIN":
		// The response is a field table without a length. Parse the table as the properties of an empty start-ok.
		b := binary.BigEndian.AppendUint32(nil, uint32(wire.ConnectionStartOk))
		b = binary.BigEndian.AppendUint32(b, uint32(len(m.Response)))
		wrapped, err := wire.ParseMethod(slices.Concat(b, m.Response, make([]byte, 6)))
		user, hasUser := wrapped.Properties.Text("LOGIN")
		password, hasPassword := wrapped.Properties.Text("PASSWORD")
		complete := hasUser && hasPassword
		if err == nil && complete {
			return user, password, nil
		}
	default:
		return "", "", wire.Errorf(wire.CommandInvalid, "unknown authentication mechanism '%s'", m.Mechanism)
	}
	return "", "", wire.Errorf(wire.SyntaxError, "%s response invalid", m.Mechanism)
}

func (c *conn) login(m *wire.Method) error {
	user, password, err := credentials(m)
	if err != nil {
		return err
	}
	v, _ := m.Properties.Get("capabilities")
	capabilities, _ := v.(wire.Table)
	c.user, c.cancelNotify = user, capabilities.Flag("consumer_cancel_notify")
	switch {
	case c.s.allowed(user, password):
	case capabilities.Flag("authentication_failure_close"):
		return wire.Errorf(wire.AccessRefused, "Login was refused using authentication mechanism %s. For details see the broker logfile.", m.Mechanism)
	default: // clients without that capability are just disconnected
		return errors.New("login refused")
	}
	c.stage = tuning
	c.send(0, wire.Command{Method: wire.Method{ID: wire.ConnectionTune, ChannelMax: maxChannels, FrameMax: wire.MaxFrame, Heartbeat: heartbeatSeconds}})
	return nil
}

func (c *conn) tune(m *wire.Method) error {
	switch {
	case m.FrameMax < wire.MinFrame || m.FrameMax > wire.MaxFrame:
		return wire.Errorf(wire.NotAllowed, "negotiated frame_max = %d is not from %d to %d", m.FrameMax, wire.MinFrame, wire.MaxFrame)
	case m.ChannelMax == 0 || m.ChannelMax > maxChannels:
		return wire.Errorf(wire.NotAllowed, "negotiated channel_max = %d is not from 1 to %d", m.ChannelMax, maxChannels)
	}
	c.frameMax, c.frames.Max, c.channelMax = int(m.FrameMax), int(m.FrameMax), int(m.ChannelMax)
	c.silence = time.Duration(m.Heartbeat) * time.Second * 9 / 4 // two intervals plus a margin
	if m.Heartbeat > 0 {
		c.beat(time.Duration(m.Heartbeat) * time.Second / 2)
	}
	c.stage = opening
	return nil
}

func (c *conn) open(m *wire.Method) error {
	if m.VirtualHost != "/" {
		return wire.Errorf(wire.NotAllowed, "vhost %s not found", m.VirtualHost)
	}
	c.stage = running
	c.send(0, wire.Command{Method: wire.Method{ID: wire.ConnectionOpenOk}})
	c.logf("open: user %q", c.user)
	return c.nc.SetDeadline(time.Time{})
}
