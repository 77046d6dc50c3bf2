package testcmd

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/google/shlex"
	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// ConfigFile keeps the flags of several tests.
const ConfigFile = "mqlab.yaml"

// extension begins the top-level keys that only hold anchors, as in a compose file.
const extension = "x-"

// readConfig returns the checked tests of a file. given holds the flags of the command line,
// which take precedence.
func readConfig(path string, given *pflag.FlagSet) (tests []*testFlags, err error) {
	file, err := readFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, exit.Usagef("there is no %s: run mqlab init, or put the program to test after --, as in -- python3 consumer.py (see `mqlab test --help`)", path)
	}
	if err != nil {
		return nil, exit.Usagef("read %s: %w", path, err)
	}
	root, err := file.ParseWithAnchors()
	if err != nil {
		return nil, err
	}
	wrong := &source.Mistakes{File: file}
	for _, e := range root.Entries {
		if !strings.HasPrefix(e.Key, extension) {
			wrong.Unknown(e, []string{"tests"})
		}
	}
	list := root.Get("tests")
	if list == nil || len(list.Entries) == 0 {
		wrong.At(root.Place, "expected `tests:` with a mapping from each test's name to its flags")
		return nil, cmp.Or(file.OddSpace(), wrong.Err())
	}
	for _, e := range list.Entries {
		f, err := readTest(e, given, wrong)
		if err != nil && isComplete(file, e) { // the command line has the mistake
			return nil, exit.Usagef("%w (in the test %s)", err, e.Key)
		}
		if tests = append(tests, f); err != nil {
			wrong.At(placeOf(err, e), "%v", err)
		} else if wrong.Err() != nil && file.OddSpace() != nil {
			return nil, file.OddSpace()
		}
	}
	return tests, wrong.Err()
}

// CheckConfig validates a file of tests, and returns their number.
func CheckConfig(path string) (int, error) {
	tests, err := readConfig(path, new(pflag.FlagSet))
	return len(tests), err
}

// blamedKey matches the beginning of an error about a single key.
var blamedKey = regexp.MustCompile(`^(?:--|test: )([a-z-]+)(?::| must| requires| cannot)`)

// placeOf returns the place of the key that an error of a whole test is about, or the test's place.
func placeOf(err error, test source.Entry) source.Place {
	if key := blamedKey.FindStringSubmatch(err.Error()); key != nil {
		if value := test.Value.Get(key[1]); value != nil {
			return value.Place
		}
	}
	return test.Place
}

// isComplete reports whether a test is valid without the flags of the command line.
func isComplete(file source.File, test source.Entry) bool {
	_, err := readTest(test, new(pflag.FlagSet), &source.Mistakes{File: file})
	return err == nil
}

// IsConfig reports whether a path names a file of tests, and no lab.
func IsConfig(path string) bool {
	file, err := readFile(path)
	return err == nil && (filepath.Base(path) == ConfigFile || testsKey.MatchString(file.Text))
}

var testsKey = regexp.MustCompile(`(?m)^tests:`)

// readTest adds the mistakes of single keys to wrong, and returns the error of the whole test.
func readTest(test source.Entry, given *pflag.FlagSet, wrong *source.Mistakes) (*testFlags, error) {
	f := &testFlags{name: test.Key, file: wrong.File.Path, line: test.Line}
	flags, keys := f.flags(), []string{"command"}
	flags.VisitAll(func(flag *pflag.Flag) { keys = append(keys, flag.Name) })
	if kebab := scenario.Kebab(test.Key); kebab != test.Key {
		wrong.At(test.Place, "a test's name must be in kebab-case, such as %s", kebab)
	}
	if test.Value.Kind != source.Map {
		wrong.At(test.Place, "expected a mapping with the test's flags, not %s", test.Value.What())
	}
	for _, e := range test.Value.Entries {
		if !wrong.Unknown(e, keys) {
			f.take(flags, e, wrong)
		}
	}
	if wrong.Err() != nil {
		return f, nil
	}
	f.DryByFile = f.Dry && !given.Changed("dry")
	err := f.readSamples()
	if hasSource := f.queue+f.topic != ""; hasSource || !f.needsSurvey() { // the file decides on the product
		err = cmp.Or(err, f.choose())
	} else if slices.ContainsFunc(products.Drivers(), f.names) {
		f.driver = f.possibleProduct()
	}
	given.Visit(func(flag *pflag.Flag) { err = errors.Join(err, override(flags.Lookup(flag.Name), flag)) })
	switch {
	case err != nil:
		return f, err
	case !f.needsSurvey():
		return f, f.complete()
	}
	standIn, err := f.standIn()
	standIn.unsurveyed = &unsurveyed{f, flags}
	return standIn, err
}

// take reads a key of a test, and adds its mistakes to wrong.
func (f *testFlags) take(flags *pflag.FlagSet, e source.Entry, wrong *source.Mistakes) {
	if e.Key == "next" {
		f.next = readNext(e.Value, wrong)
	} else if err := f.set(flags, e); err != nil {
		wrong.At(e.Value.Place, "%s: %s", e.Key, source.Printable(err.Error(), '?'))
	}
}

// set takes a key of a test. A command in a single string is split into words, without a shell.
func (f *testFlags) set(flags *pflag.FlagSet, e source.Entry) error {
	words, err := wordsOf(e.Value)
	isList := e.Value.Kind == source.List
	switch {
	case err != nil:
		return err
	case e.Key == "login":
		return errors.New("keep the password out of this file: set " + products.EnvLogin)
	case e.Key == "split":
		return errors.New("a saved part would pass without the others; pass --split on the command line")
	case e.Key == "command" && isList:
		f.command = words
	case e.Key == "command":
		f.command, err = shlex.Split(words[0])
	default:
		value := flags.Lookup(e.Key).Value
		if list, repeats := value.(pflag.SliceValue); repeats && isList {
			return list.Replace(words)
		}
		if isList {
			return errors.New("expected a single value, not a list")
		}
		if err = value.Set(words[0]); err != nil && forms[value.Type()] != "" {
			return fmt.Errorf("expected %s, not %q", forms[value.Type()], words[0])
		}
	}
	return err
}

// forms describes the values of the flag types whose errors come from Go's library.
var forms = map[string]string{"bool": "true or false", "int": "a whole number", "duration": "a duration with its unit, such as 90s"}

// wordsOf returns a single value or the values of a list.
func wordsOf(n source.Node) (words []string, err error) {
	values := n.Items
	if n.Kind != source.List {
		values = []source.Node{n}
	}
	for _, v := range values {
		if !v.Scalar() {
			return nil, fmt.Errorf("expected the flag's text, not %s; put quotes around JSON, and write variables as [NAME=VALUE]", v.What())
		}
		words = append(words, v.Text)
	}
	return words, nil
}

// override gives a test's flag the value from the command line. own is nil for a flag of the whole run.
func override(own, given *pflag.Flag) error {
	list, repeats := given.Value.(pflag.SliceValue)
	switch {
	case own == nil:
		return nil
	case slices.Contains([]string{"report", "accept", "sample", "messages-from"}, own.Name):
		return fmt.Errorf("--%s belongs to a single test: put it into the file", own.Name)
	case !repeats:
		return own.Value.Set(given.Value.String())
	}
	ours := own.Value.(pflag.SliceValue)
	if slices.Contains([]string{"env", "header", "exclude"}, own.Name) {
		return ours.Replace(append(ours.GetSlice(), list.GetSlice()...))
	}
	return ours.Replace(list.GetSlice())
}
