package console

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/report"
)

// target is a file that is to receive a report.
type target struct {
	format Format
	file   string
}

// stored reports whether the target is an existing file, and no stream or device.
func (t target) stored() bool {
	info, err := os.Stat(t.file)
	return err == nil && info.Mode().IsRegular() && !IsStream(t.file)
}

// IsStream reports whether the name of a report stands for standard output or another open file.
func IsStream(file string) bool {
	return file == toOutput || strings.HasPrefix(file, "/dev/std") || strings.HasPrefix(file, "/dev/fd/")
}

// check refuses to replace anything but an empty file or a report of the same format. In `--json labs/*.yaml`, the
// shell makes an input the value of the flag.
func (t target) check() error {
	if strings.HasPrefix(t.file, "--") {
		return exit.Usagef("the %s report needs a file name before %s", t.format, t.file)
	}
	if !t.stored() {
		return nil
	}
	f, err := os.Open(t.file)
	if err != nil {
		return exit.EnvironmentError(fmt.Errorf("write the %s report: %w", t.format, err))
	}
	defer f.Close() //nolint:errcheck // read-only
	if head, err := io.ReadAll(io.LimitReader(f, 64<<10)); err != nil || !t.format.begins(head) {
		return exit.Usagef("write the %[1]s report: %[2]s exists and is no %[1]s report; name another file, or delete it", t.format, t.file)
	}
	return nil
}

// Claim checks the files of the reports, and empties them, so that an earlier verdict cannot pass for that of a killed
// run. If the command ends without writing one of them, ReportFailure does.
func (c *Console) Claim(f Reports) error {
	if err := f.check(); err != nil {
		return err
	}
	return c.claim(f.targets()...)
}

// ClaimPage is Claim for the file of --report.
func (c *Console) ClaimPage(file string) error { return c.claim(target{PageFormat(file), file}) }

// ClaimFlags is Claim for a command line with a mistake, as far as it was read. It leaves an input of merge alone.
func (c *Console) ClaimFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	file := func(name string) string {
		value, _ := flags.GetString(name) // empty if the command has no such flag, or if it takes no file
		return value
	}
	f := Reports{json: file("json"), junit: file("junit"), sarif: file("sarif"), html: file("html"), page: file("report")}
	if merges := flags.Lookup("shard") == nil; merges && report.IsShard(f.json) {
		f.json = ""
	}
	c.claim(f.targets()...) //nolint:errcheck // the mistake comes first
}

func (c *Console) claim(targets ...target) (refusal error) {
	for _, t := range targets {
		if t.file == "" || t.file == toOutput {
			continue
		}
		if err := t.check(); err != nil {
			refusal = cmp.Or(refusal, err)
			continue
		}
		if t.stored() {
			os.Truncate(t.file, 0) //nolint:errcheck // WriteReport meets the same error
		}
		c.unwritten = append(c.unwritten, t)
	}
	return refusal
}

// WriteReport writes a report to a file or to standard output, unless file is empty.
func (c *Console) WriteReport(format Format, file string, write func(io.Writer) error) error {
	switch file {
	case "":
		return nil
	case toOutput:
		return write(c.Out)
	}
	t := target{format, file}
	c.unwritten = slices.DeleteFunc(c.unwritten, func(claimed target) bool { return claimed == t })
	if err := t.check(); err != nil {
		c.lostReport = true
		return err
	}
	if err := WriteTo(file, os.O_TRUNC, fmt.Sprintf("the %s report", format), write); err != nil {
		c.lostReport = true
		return exit.EnvironmentError(err)
	}
	return nil
}

// ReportFailure writes the error of a command into each claimed file that has got no report. hide removes secrets.
func (c *Console) ReportFailure(version string, failure error, hide func(string) string) {
	if len(c.unwritten) == 0 {
		return
	}
	why := "mqlab has ended without this report"
	if failure != nil {
		why = cmp.Or(failure.Error(), why)
	}
	d := report.Failure(version, exit.Code(failure), hide(why))
	for _, t := range slices.Clone(c.unwritten) {
		c.Mention(c.WriteReport(t.format, t.file, t.format.writer(d)))
	}
}

// Overwrites returns the JSON report if it is one of some inputs, or if it holds a shard or a part. Otherwise it returns "".
func (f Reports) Overwrites(inputs []string) string {
	own, err := os.Stat(f.json)
	if err != nil || !(target{JSON, f.json}).stored() {
		return ""
	}
	isInput := slices.ContainsFunc(inputs, func(file string) bool {
		other, err := os.Stat(file)
		return err == nil && os.SameFile(own, other)
	})
	if isInput || report.IsShard(f.json) {
		return f.json
	}
	return ""
}
