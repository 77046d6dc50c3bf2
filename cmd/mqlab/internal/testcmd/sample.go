package testcmd

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/samples"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/report/secret"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// readSamples reads the file of --sample only once, because it may be a pipe.
func (f *testFlags) readSamples() (err error) {
	if f.sample == "" || f.recorded.Messages != nil {
		return nil
	}
	if f.message+f.send+f.request+f.replace+f.key != "" || len(f.headers)+len(f.next) > 0 {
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

// chosenSamples returns the samples that the test sends, and a sentence for each kind that it leaves out. The faults are
// planned from a single path, so all samples must take the same way.
func (f *testFlags) chosenSamples() (chosen []message.Sample, leftOut []string) {
	fit := narrow(f.recorded.Messages, func(s message.Sample) bool { return s.To != "" && s.To == f.queue+f.topic })
	fit = narrow(fit, func(s message.Sample) bool { return f.route.Or(s.Route) == s.Route })
	bodies, ways := map[string]bool{}, map[string]bool{}
	for _, s := range fit {
		way, body := wayOf(s), string(s.RawBody())
		switch {
		case way == wayOf(fit[0]) && (body == "" || !bodies[body]):
			chosen, bodies[body] = append(chosen, s), true
		case ways[way]:
		case way == wayOf(fit[0]):
			leftOut, ways[way] = append(leftOut, "those that repeat an earlier body"), true
		default:
			leftOut, ways[way] = append(leftOut, fmt.Sprintf("those for %s, which need a test of their own", cmp.Or(source.Shell(s.Flags()...), s.To))), true
		}
	}
	return chosen, leftOut
}

// wayOf is the same for routing keys that differ only in an ID.
func wayOf(s message.Sample) string {
	return source.Shell(s.To, s.Exchange, moment.General(s.RoutingKey), s.Tag)
}

// noteSamples says which samples the test leaves out.
func (a *Tester) noteSamples(f *testFlags) {
	chosen, leftOut := f.chosenSamples()
	if len(chosen) < len(f.recorded.Messages) {
		a.Note("the test uses %d of the %d messages in %s", len(chosen), len(f.recorded.Messages), f.sample)
	}
	for _, kind := range leftOut {
		a.Note("  it leaves out %s", kind)
	}
}

// narrow returns the items that fit, or all if none does.
func narrow[T any](all []T, fits func(T) bool) []T {
	if !slices.ContainsFunc(all, fits) {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(item T) bool { return !fits(item) })
}
