package container

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/moby/moby/api/pkg/authconfig"
	"github.com/moby/moby/api/types/jsonstream"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/mqlab/mqlab/compose"
)

const (
	// pullTimeout limits a pull. The largest image is about 500 MB.
	pullTimeout = 20 * time.Minute
	// pullSilence limits the time between two progress messages from the engine.
	pullSilence = 2 * time.Minute
	// pullEvery is the interval between progress lines for the user.
	pullEvery = 5 * time.Second
)

var (
	errInterrupted = errors.New("interrupted")
	errPullTimeout = fmt.Errorf("timed out after %v", pullTimeout)
	errPullSilent  = fmt.Errorf("no progress for %v", pullSilence)
)

// pull downloads an image and reports its progress.
func (e *engine) pull(ctx context.Context, o *compose.Opener, ref string) error {
	start := time.Now()
	o.Say("pulling the image " + ref)
	bounded, cancel := context.WithTimeoutCause(ctx, pullTimeout, errPullTimeout)
	defer cancel()
	moving, stop := context.WithCancelCause(bounded)
	defer stop(nil)
	silence := time.AfterFunc(pullSilence, func() { stop(errPullSilent) })
	defer silence.Stop()
	var opts client.ImagePullOptions
	if _, auth, err := testcontainers.DockerImageAuth(moving, ref); err == nil {
		if opts.RegistryAuth, err = authconfig.Encode(auth); err != nil {
			return fmt.Errorf("use the registry's credentials: %w", err)
		}
	}
	p := pulling{layers: map[string]*layer{}}
	r, err := e.cli.ImagePull(moving, ref, opts)
	if err == nil {
		err = p.follow(r.JSONMessages(moving), func() { silence.Reset(pullSilence) }, func(s string) {
			o.Say(fmt.Sprintf("pulling the image %s: %s", ref, s))
		})
		err = errors.Join(err, r.Close())
	}
	switch {
	case ctx.Err() != nil:
		return errInterrupted
	case moving.Err() != nil:
		return context.Cause(moving)
	case err != nil:
		return err
	}
	_, total := p.sum()
	o.Say(fmt.Sprintf("pulled %d MB after %.1f s", total>>20, time.Since(start).Seconds()))
	return nil
}

// pulling tracks the progress of a pull by layer.
type pulling struct{ layers map[string]*layer }

// layer counts bytes.
type layer struct{ got, total int64 }

// follow reads the engine's messages until the pull ends. It calls alive for each message, and
// say at most once per pullEvery.
func (p pulling) follow(messages iter.Seq2[jsonstream.Message, error], alive func(), say func(string)) error {
	last := time.Now()
	for m, err := range messages {
		if err == nil && m.Error != nil {
			err = m.Error
		}
		if err != nil {
			return err
		}
		alive()
		p.see(m)
		if now := time.Now(); now.Sub(last) >= pullEvery && len(p.layers) > 0 {
			last = now
			say(p.String())
		}
	}
	return nil
}

// see records a progress message. A layer's size may arrive as late as extraction, during
// which an engine with containerd's image store reports seconds instead of bytes.
func (p pulling) see(m jsonstream.Message) {
	l := p.layers[m.ID]
	if l == nil {
		l = &layer{}
	}
	switch m.Status {
	case "Downloading":
		if m.Progress != nil {
			l.got, l.total = max(l.got, m.Progress.Current), max(l.total, m.Progress.Total, m.Progress.Current)
		}
	case "Extracting":
		if m.Progress != nil && m.Progress.Units == "" {
			l.total = max(l.total, m.Progress.Total)
		}
		l.got = l.total
	case "Verifying Checksum", "Download complete", "Pull complete":
		l.got = l.total
	}
	if l.total > 0 {
		p.layers[m.ID] = l
	}
}

func (p pulling) sum() (got, total int64) {
	for _, l := range p.layers {
		got, total = got+l.got, total+l.total
	}
	return got, total
}

func (p pulling) String() string {
	got, total := p.sum()
	if got == total {
		return fmt.Sprintf("%d MB downloaded, extracting", total>>20)
	}
	return fmt.Sprintf("%d of %d MB", got>>20, total>>20)
}
