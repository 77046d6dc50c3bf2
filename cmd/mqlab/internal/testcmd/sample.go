package testcmd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/samples"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/report/secret"
	"github.com/mqlab/mqlab/scenario"
)

// readSamples reads the file of --sample only once, because it may be a pipe.
func (f *testFlags) readSamples() (err error) {
	isWritten := f.message+f.send+f.request+f.replace+f.key != "" || len(f.headers)+len(f.next) > 0
	switch {
	case f.messagesFrom != "" && (isWritten || f.sample != ""):
		return exit.Usagef("--messages-from cannot be combined with --sample, --message, --send, --request, --next, --replace, --key or --header")
	case f.messagesFrom != "" && len(f.reach) > 0:
		return exit.Usagef("--messages-from cannot be combined with --reach, because each run would send the same messages to that server")
	case f.sample == "", f.recorded.Messages != nil:
		return nil
	case isWritten:
		return exit.Usagef("--sample cannot be combined with --message, --send, --request, --next, --replace, --key or --header; edit the file instead")
	}
	if f.recorded, err = samples.Read(f.sample); err != nil {
		return exit.Usagef("--sample: %w", err)
	}
	for i, s := range f.recorded.Messages {
		f.recorded.Messages[i].Body = secret.StandIn(s.Body, os.LookupEnv)
	}
	if p := f.recorded.Producer; p != nil {
		p.Folder = folderFor(p, f.sample)
	}
	if name := f.recorded.Broker; name != "" {
		if _, err := products.Registry().Driver(name); err != nil {
			return exit.Usagef("--sample: %s: %w", f.sample, err)
		}
	}
	return nil
}

// folderFrom returns the working folder as a path from the folder of a new sample file, or "" if they are the same.
func folderFrom(file string) string {
	here, _ := os.Getwd() // without it, Rel fails too
	dir, _ := filepath.Abs(filepath.Dir(file))
	if path, err := filepath.Rel(dir, here); err == nil && path != "." {
		return path
	}
	return ""
}

// folderFor returns the working folder of a sample file's producer, or "" for that of the test. The latter serves if the
// file has moved away from the files of the command.
func folderFor(p *scenario.SampleProducer, file string) string {
	exists := func(path string) bool {
		_, err := os.Stat(path)
		return err == nil
	}
	dir := p.Folder
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(filepath.Dir(file), dir)
	}
	isOnlyHere := func(arg string) bool { return !filepath.IsAbs(arg) && exists(arg) && !exists(filepath.Join(dir, arg)) }
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || dir == "." || slices.ContainsFunc(p.Command, isOnlyHere) {
		return ""
	}
	return dir
}

// recordedOn reports whether the samples choose a product, because --broker names none.
func (f *testFlags) recordedOn(d brokers.Driver) bool {
	return f.recorded.Broker == d.Name() && !slices.ContainsFunc(products.Drivers(), f.names)
}

// chosenSamples returns the samples that a test sends. Its faults are planned from a single path, so without a survey
// the samples must all take the way of the first.
func (f *testFlags) chosenSamples() []message.Sample {
	if f.kinds != nil {
		return f.recorded.Messages
	}
	fit := narrow(f.surveyedSamples(), func(s message.Sample) bool { return s.To != "" && s.To == f.queue+f.topic })
	return withoutRepetitions(narrow(fit, func(s message.Sample) bool { return scenario.WayOf(s) == scenario.WayOf(fit[0]) }))
}

// surveyedSamples returns a copy of the samples that fit the route of the flags.
func (f *testFlags) surveyedSamples() []message.Sample {
	return slices.Clone(narrow(f.recorded.Messages, func(s message.Sample) bool { return f.route.Or(s.Route) == s.Route }))
}

// withoutRepetitions leaves out each sample that repeats a body, because a test knows its samples by their bodies.
func withoutRepetitions(all []message.Sample) []message.Sample {
	seen := map[string]bool{}
	return slices.DeleteFunc(slices.Clone(all), func(s message.Sample) bool {
		body := string(s.RawBody())
		repeats := seen[body]
		seen[body] = body != ""
		return repeats
	})
}

// noteSamples says if a test without a survey leaves samples out.
func (a *Tester) noteSamples(f *testFlags) {
	if chosen := f.chosenSamples(); len(chosen) < len(f.recorded.Messages) {
		a.Note("the test uses %d of the %d messages in %s; the others repeat a body, or take another way", len(chosen), len(f.recorded.Messages), f.sample)
	}
}

// producer returns the command that publishes the samples, or nil.
func (f *testFlags) producer() *scenario.SampleProducer {
	if f.messagesFrom != "" {
		return &scenario.SampleProducer{Command: []string{"sh", "-c", f.messagesFrom}}
	}
	return f.recorded.Producer
}

// checkProduced explains why the command of --messages-from has brought no samples that a test can use.
func checkProduced(published []message.Sample, err error) error {
	const advice = "The command must publish to the broker's usual address and then end, without the service and without servers of its own. " +
		"If it calls the service, test that call with --request. Otherwise run it outside, save its messages with mqlab record, and use --sample"
	switch {
	case err != nil:
		return fmt.Errorf("--messages-from: %w\n%s", err, advice)
	case published == nil:
		return errors.New("--messages-from: the command has published nothing. " + advice)
	case len(published) > samples.MostMessages, len(samples.File{Messages: published}.Text()) > samples.MostBytes:
		return fmt.Errorf("--messages-from: the command has published more than %d messages or %d bytes, which is the limit", samples.MostMessages, samples.MostBytes)
	}
	return nil
}

// narrow returns the items that fit, or all if none does.
func narrow[T any](all []T, fits func(T) bool) []T {
	if !slices.ContainsFunc(all, fits) {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(item T) bool { return !fits(item) })
}
