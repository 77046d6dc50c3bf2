package harm

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/textfile"
)

// This file remembers the numbers of all tests' messages, so that a later test can tell their leftovers from
// the user's data.

// The state folder lists the numbers that tests have sent, in two files of about 50,000 lines at most.
const (
	sentFile, olderSentFile = "numbers-sent", "numbers-sent.old"
	largestSentFile         = 500_000 // bytes
)

// NoteSent adds a number to the list in the state folder.
func NoteSent(state string, number int64) error {
	path := filepath.Join(state, sentFile)
	if info, err := os.Stat(path); err == nil && info.Size() > largestSentFile {
		_ = os.Rename(path, filepath.Join(state, olderSentFile)) // another test may have been faster
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err == nil {
		_, err = fmt.Fprintln(f, number)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return fmt.Errorf("record the message's number: %w", err)
	}
	return nil
}

// SentNumbers returns the list. If it cannot be read, leftovers pass for the user's data, which is the safe side.
func SentNumbers(state string) (numbers []string) {
	for _, name := range []string{olderSentFile, sentFile} {
		text, _ := textfile.ReadBytes(filepath.Join(state, name), textfile.Small)
		numbers = append(numbers, strings.Fields(string(text))...)
	}
	return slices.DeleteFunc(numbers, func(n string) bool { return !longNumber().MatchString(n) }) // a torn line
}

var longNumber = lazy.Regexp(`\d{9,}`)
