package tap

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/xdg-go/scram"

	"github.com/mqlab/mqlab/observe/wire"
)

// step answers a SASL message of the program.
type step func(token []byte) (answer []byte, err error)

// scramRounds is the number of messages that a SCRAM client sends.
const scramRounds = 2

// LogIn follows a connection until the program and the proxy have logged in; see wire.Doorkeeper.
func (t *tap) LogIn(ctx context.Context, program, broker io.ReadWriter, known string) (unread []byte, err error) {
	up := upstream{broker, t.broker}
	for {
		b, err := frame(program)
		if err != nil {
			return nil, err
		}
		r, _, err := request(b)
		if err != nil {
			return nil, err
		}
		if hello, ok := r.(*kmsg.SASLHandshakeRequest); ok {
			steps, err := stepsFor(ctx, hello.Mechanism, up, known)
			if err != nil {
				return nil, err
			}
			return nil, converse(program, hello, b, steps)
		}
		if kmsg.Key(binary.BigEndian.Uint16(b[4:])) != kmsg.ApiVersions {
			return b, up.logIn(ctx)
		}
		if b, err = up.exchange(b); err == nil && r != nil {
			b, err = t.answer(ctx, question{Request: r}, b)
		}
		if err == nil {
			_, err = program.Write(b)
		}
		if err != nil {
			return nil, err
		}
	}
}

// stepsFor begins the login at the broker and returns the answers for the program's login.
// A SCRAM client verifies that its server knows the password, so the proxy cannot simply agree.
func stepsFor(ctx context.Context, mechanism string, up upstream, known string) ([]step, error) {
	hash := map[string]scram.HashGeneratorFcn{"SCRAM-SHA-256": scram.SHA256, "SCRAM-SHA-512": scram.SHA512}[mechanism]
	switch {
	case mechanism == "PLAIN", mechanism == "OAUTHBEARER":
		return []step{func([]byte) ([]byte, error) { return nil, nil }}, up.logIn(ctx)
	case hash == nil:
		return nil, &wire.Error{Why: fmt.Sprintf("the program logs in with %.40q; mqlab serves PLAIN, SCRAM and OAUTHBEARER", mechanism)}
	case known != "":
		verify, err := scramServer(hash, known)
		return slices.Repeat([]step{verify}, scramRounds), errors.Join(err, up.logIn(ctx))
	case up.address.User != nil:
		return slices.Repeat([]step{up.authenticate}, scramRounds), up.handshake(mechanism)
	}
	return nil, &wire.Error{Why: "the program logs in with " + mechanism + ", so mqlab must know the password: pass --login USER:PASSWORD, or set MQLAB_LOGIN"}
}

// scramServer verifies the program's password.
func scramServer(hash scram.HashGeneratorFcn, known string) (step, error) {
	const iterations = 4096 // the least that Kafka's clients accept
	username, password, _ := strings.Cut(known, ":")
	user, err := hash.NewClientUnprepped(username, password, "")
	if err != nil {
		return nil, err
	}
	server, err := hash.NewServer(func(name string) (scram.StoredCredentials, error) {
		if name != username {
			return scram.StoredCredentials{}, fmt.Errorf("the program's user is %.40q", name)
		}
		return user.GetStoredCredentialsWithError(scram.KeyFactors{Salt: rand.Text(), Iters: iterations})
	})
	if err != nil {
		return nil, err
	}
	conversation := server.NewConversation()
	return func(token []byte) ([]byte, error) {
		answer, err := conversation.Step(string(token))
		if err != nil {
			return nil, &wire.Error{Why: "the program's user or password differs from --login: " + err.Error()}
		}
		return []byte(answer), nil
	}, nil
}

// converse answers the program's handshake and its SASL messages.
func converse(program io.ReadWriter, hello *kmsg.SASLHandshakeRequest, raw []byte, steps []step) error {
	if _, err := program.Write(response(raw, &kmsg.SASLHandshakeResponse{Version: hello.Version, SupportedMechanisms: []string{hello.Mechanism}})); err != nil {
		return err
	}
	wrap := answerRequest
	if hello.Version == 0 {
		wrap = answerToken
	}
	for _, next := range steps {
		b, err := frame(program)
		if err == nil {
			b, err = wrap(b, next)
		}
		if err == nil {
			_, err = program.Write(b)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// answerToken answers a bare SASL message, which follows a handshake of version 0.
func answerToken(b []byte, next step) ([]byte, error) {
	answer, err := next(b[4:])
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(answer))), answer...), err
}

// answerRequest answers a SaslAuthenticate request.
func answerRequest(b []byte, next step) ([]byte, error) {
	r, _, err := request(b)
	login, ok := r.(*kmsg.SASLAuthenticateRequest)
	if err != nil || !ok {
		return nil, &wire.Error{Why: "the program has broken off its SASL login"}
	}
	answer, err := next(login.SASLAuthBytes)
	return response(b, &kmsg.SASLAuthenticateResponse{Version: login.Version, SASLAuthBytes: answer}), err
}
