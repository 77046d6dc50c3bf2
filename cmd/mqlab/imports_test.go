package main

import (
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
)

// goPackage is an entry in the output of `go list -json`.
type goPackage struct {
	ImportPath                         string
	Imports, TestImports, XTestImports []string
}

// helpers are the packages that any package may import.
var helpers = []string{
	"mqlab/internal/freeport", "mqlab/internal/lazy", "mqlab/internal/message", "mqlab/internal/secretname", "mqlab/internal/tempdir",
	"mqlab/internal/textfile",
}

// allowed returns the permitted imports between mqlab's packages. Test files are exempt. NAME
// matches any product and PROTOCOL any protocol, so a new broker needs no entry. PART matches any part of a run.
func allowed() map[string][]string {
	return map[string][]string{
		"mqlab/gate":                     {},
		"mqlab/observe/wire":             {},
		"mqlab/observe/moment":           {"mqlab/observe/operation"},
		"mqlab/observe/tunnel":           {},
		"mqlab/observe/relay":            {"mqlab/observe/operation"},
		"mqlab/observe/tracer":           {"mqlab/observe/confine", "mqlab/observe/decrypt", "mqlab/observe/operation", "mqlab/observe/tracer/internal/entry"},
		"mqlab/observe/wire/wiretest":    {"mqlab/observe/wire"},
		"mqlab/brokers":                  {},
		"mqlab/internal/process":         {},
		"mqlab/brokers/brokertest":       {"mqlab/brokers"},
		"mqlab/brokers/NAME":             {"mqlab/brokers", "mqlab/brokers/internal/simclock", "mqlab/brokers/wire/PROTOCOL"},
		"mqlab/brokers/NAME/tap":         {"mqlab/observe/wire", "mqlab/brokers/wire/PROTOCOL"},
		"mqlab/brokers/wire/PROTOCOL":    {},
		"mqlab/brokers/standin":          {},
		"mqlab/brokers/standin/PROTOCOL": {"mqlab/brokers/standin", "mqlab/brokers/internal/simclock", "mqlab/brokers/wire/PROTOCOL"},
		"mqlab/labs/internal/reuse":      {"mqlab/observe/tracer", "mqlab/observe/confine", "mqlab/observe/operation"},
		"mqlab/servicetest/sender":       {"mqlab/labs/internal/reuse", "mqlab/labs", "mqlab/observe/launch", "mqlab/observe/moment", "mqlab/observe/tracer", "mqlab/observe/wire"},
		"mqlab/observe/mock":             {"mqlab/observe/operation", "mqlab/internal/textfile", "mqlab/observe/moment", "mqlab/observe/wire"},
		"mqlab/labs/propose":             {"mqlab/observe/operation", "mqlab/labs", "mqlab/sandbox/probe", "mqlab/observe/moment", "mqlab/observe/mock", "mqlab/internal/dotenv", "mqlab/sandbox/store/connect", "mqlab/sandbox/store/login", "mqlab/sandbox/store/sqlitecopy"},
		"mqlab/servicetest/discover":     {"mqlab/observe/tracer", "mqlab/labs/internal/topology", "mqlab/sandbox", "mqlab/labs/servers", "mqlab/labs", "mqlab/brokers", "mqlab/observe/launch", "mqlab/observe/wire", "mqlab/observe/mock", "mqlab/observe/moment", "mqlab/sandbox/probe", "mqlab/servicetest/protect/harm", "mqlab/labs/internal/sent", "mqlab/sandbox/store"},
		"mqlab/labs/caller":              {"mqlab/labs", "mqlab/observe/launch", "mqlab/observe/tracer"},
		"mqlab/labs/servers":             {"mqlab/observe/confine", "mqlab/labs/internal/child", "mqlab/sandbox/database", "mqlab/internal/dotenv", "mqlab/labs", "mqlab/observe/launch", "mqlab/observe/tracer", "mqlab/observe/wire", "mqlab/internal/process"},
		"mqlab/docs/examples":            {},
		"mqlab/docs/examples/payment":    {},
		"mqlab/docs/examples/sms":        {},
		"mqlab/internal/dbserver":        {"mqlab/internal/process"},
		"mqlab/internal/short":           {},
		"mqlab/cmd/mqlab/internal/corpus": {
			"mqlab/assert", "mqlab/internal/process", "mqlab/cmd/mqlab/internal/exit", "mqlab/report",
			"mqlab/report/testreport", "mqlab/evidence", "mqlab/servicetest", "mqlab/servicetest/history",
		},
		"mqlab/expected":        {},
		"mqlab/labs":            {"mqlab/gate", "mqlab/observe/mock", "mqlab/observe/moment", "mqlab/brokers", "mqlab/internal/process", "mqlab/scenario/fault", "mqlab/scenario/source"},
		"mqlab/scenario/source": {"mqlab/gate"},
		"mqlab/evidence":        {"mqlab/labs", "mqlab/scenario/source", "mqlab/brokers"},
		"mqlab/labs/runner":     {"mqlab/labs", "mqlab/evidence", "mqlab/gate", "mqlab/brokers", "mqlab/internal/process"},
		"mqlab/assert": {
			"mqlab/servicetest/blame", "mqlab/assert/internal/verdict", "mqlab/labs", "mqlab/evidence", "mqlab/servicetest/history", "mqlab/scenario/source",
		},
		"mqlab/compose":               {"mqlab/brokers", "mqlab/internal/process", "mqlab/brokers/standin"},
		"mqlab/compose/database":      {"mqlab/internal/dbserver", "mqlab/brokers", "mqlab/internal/process"},
		"mqlab/compose/container":     {"mqlab/sandbox/project", "mqlab/compose", "mqlab/brokers", "mqlab/internal/process"},
		"mqlab/compose/native":        {"mqlab/compose", "mqlab/brokers", "mqlab/internal/process", "mqlab/brokers/standin"},
		"mqlab/compose/NAME":          {"mqlab/compose", "mqlab/compose/native", "mqlab/brokers", "mqlab/brokers/standin", "mqlab/brokers/standin/PROTOCOL", "mqlab/brokers/wire/PROTOCOL"},
		"mqlab/compose/reaper":        {},
		"mqlab/cmd/mqlab/clitest":     {"mqlab/brokers", "mqlab/internal/short"},
		"mqlab/labs/scheduler":        {"mqlab/brokers", "mqlab/compose", "mqlab/labs", "mqlab/labs/runner"},
		"mqlab/cmd/mqlab/start":       {},
		"mqlab/cmd/mqlab/linux":       {"mqlab/sandbox/project"},
		"mqlab/report/timeline":       {"mqlab/labs", "mqlab/evidence", "mqlab/scenario/source", "mqlab/gate", "mqlab/brokers"},
		"mqlab/report/page":           {"mqlab/observe/moment", "mqlab/assert", "mqlab/brokers", "mqlab/labs", "mqlab/evidence", "mqlab/scenario/source", "mqlab/report", "mqlab/report/secret", "mqlab/report/timeline"},
		"mqlab/report/secret":         {"mqlab/labs", "mqlab/scenario/source", "mqlab/observe/moment"},
		"mqlab/cmd/mqlab/helptext":    {"mqlab/labs", "mqlab/gate", "mqlab/assert", "mqlab/brokers", "mqlab/compose"},
		"mqlab/cmd/mqlab/interactive": {"mqlab/labs", "mqlab/labs/runner", "mqlab/scenario/source"},
		"mqlab/labs/role":             {"mqlab/labs", "mqlab/evidence", "mqlab/sandbox/probe", "mqlab/gate", "mqlab/observe/wire", "mqlab/brokers", "mqlab/labs/role/designs", "mqlab/labs/role/program", "mqlab/labs/role/store"},
		"mqlab/labs/role/program":     {"mqlab/labs", "mqlab/sandbox/probe", "mqlab/servicetest/sender", "mqlab/gate", "mqlab/observe/launch", "mqlab/observe/moment", "mqlab/observe/wire", "mqlab/brokers", "mqlab/internal/process", "mqlab/labs/role/store"},
		"mqlab/labs/role/designs":     {"mqlab/labs", "mqlab/gate"},
		"mqlab/sandbox/probe":         {"mqlab/observe/confine", "mqlab/labs", "mqlab/observe/launch", "mqlab/observe/tracer", "mqlab/sandbox/store/connect", "mqlab/sandbox/store/sqlitecopy"},
		"mqlab/labs/role/store":       {"mqlab/labs", "mqlab/labs/role/designs"},
		"mqlab/cmd/mqlab": {
			"mqlab/servicetest",
			"mqlab/assert", "mqlab/brokers", "mqlab/brokers/standin", "mqlab/cmd/mqlab/helptext", "mqlab/cmd/mqlab/interactive",
			"mqlab/cmd/mqlab/internal/console", "mqlab/cmd/mqlab/internal/exit", "mqlab/cmd/mqlab/internal/products",
			"mqlab/cmd/mqlab/internal/testcmd", "mqlab/cmd/mqlab/linux", "mqlab/report/page", "mqlab/report",
			"mqlab/labs/role", "mqlab/labs/scheduler", "mqlab/cmd/mqlab/start", "mqlab/report/testreport",
			"mqlab/report/timeline", "mqlab/compose", "mqlab/compose/container", "mqlab/compose/database",
			"mqlab/compose/native", "mqlab/expected", "mqlab/gate", "mqlab/observe/tracer", "mqlab/observe/wire", "mqlab/labs",
			"mqlab/evidence", "mqlab/servicetest/history", "mqlab/labs/runner", "mqlab/scenario/source",
		},
		"mqlab/cmd/mqlab/internal/exit": {"mqlab/assert"},
		"mqlab/cmd/mqlab/internal/console": {
			"mqlab/cmd/mqlab/internal/exit", "mqlab/report", "mqlab/report/timeline", "mqlab/compose",
			"mqlab/scenario/source",
		},
		"mqlab/cmd/mqlab/internal/products": {
			"mqlab/brokers", "mqlab/brokers/NAME", "mqlab/brokers/NAME/tap", "mqlab/compose", "mqlab/compose/NAME",
			"mqlab/observe/wire",
		},
		"mqlab/cmd/mqlab/internal/testcmd": {
			"mqlab/sandbox/project", "mqlab/assert", "mqlab/brokers", "mqlab/cmd/mqlab/interactive", "mqlab/cmd/mqlab/internal/console",
			"mqlab/cmd/mqlab/internal/exit", "mqlab/cmd/mqlab/internal/products", "mqlab/cmd/mqlab/linux", "mqlab/report",
			"mqlab/labs/scheduler", "mqlab/report/secret", "mqlab/report/testreport", "mqlab/report/timeline",
			"mqlab/compose", "mqlab/compose/container", "mqlab/compose/native", "mqlab/observe/launch", "mqlab/observe/tracer", "mqlab/observe/tunnel",
			"mqlab/observe/wire", "mqlab/internal/dotenv", "mqlab/labs", "mqlab/evidence", "mqlab/servicetest",
			"mqlab/servicetest/timing", "mqlab/scenario/fault", "mqlab/servicetest/history", "mqlab/labs/propose", "mqlab/labs/runner",
			"mqlab/labs/servers", "mqlab/scenario/source", "mqlab/servicetest/discover", "mqlab/cmd/mqlab/internal/samples", "mqlab/observe/mock", "mqlab/observe/moment",
		},
		"mqlab/brokers/internal/simclock":     {},
		"mqlab/observe/launch":                {"mqlab/observe/confine", "mqlab/observe/decrypt", "mqlab/observe/operation", "mqlab/observe/stacks", "mqlab/observe/mock", "mqlab/observe/moment", "mqlab/observe/relay", "mqlab/observe/tracer", "mqlab/observe/wire", "mqlab/internal/process"},
		"mqlab/compose/database/databasetest": {"mqlab/internal/short", "mqlab/compose/database", "mqlab/internal/process"},

		// The way of a message to its handler.
		"mqlab/sandbox/registry":           {},
		"mqlab/internal/textfile":          {},
		"mqlab/cmd/mqlab/internal/samples": {"mqlab/labs", "mqlab/scenario/source"},
		"mqlab/labs/internal/topology":     {"mqlab/brokers", "mqlab/observe/wire", "mqlab/labs"},

		// The sandbox.
		"mqlab/observe/confine":     {"mqlab/observe/decrypt"},
		"mqlab/sandbox/project":     {"mqlab/observe/confine"},
		"mqlab/observe/decrypt":     {"mqlab/observe/operation"},
		"mqlab/labs/internal/child": {"mqlab/observe/confine", "mqlab/internal/process", "mqlab/observe/launch", "mqlab/observe/tracer", "mqlab/internal/dbserver"},
		"mqlab/sandbox": {
			"mqlab/sandbox/project", "mqlab/sandbox/quickstart",
			"mqlab/brokers", "mqlab/observe/launch", "mqlab/observe/mock", "mqlab/observe/moment",
			"mqlab/observe/tracer", "mqlab/observe/wire", "mqlab/observe/confine", "mqlab/internal/dotenv",
			"mqlab/labs", "mqlab/sandbox/database", "mqlab/sandbox/files", "mqlab/sandbox/network",
			"mqlab/sandbox/store", "mqlab/sandbox/store/connect", "mqlab/sandbox/probe", "mqlab/labs/servers",
		},
		"mqlab/sandbox/database": {
			"mqlab/observe/confine", "mqlab/sandbox/project", "mqlab/observe/wire", "mqlab/internal/dbserver", "mqlab/labs", "mqlab/labs/internal/child",
			"mqlab/sandbox/folder", "mqlab/sandbox/store", "mqlab/sandbox/store/connect", "mqlab/sandbox/store/login",
		},
		"mqlab/sandbox/files": {
			"mqlab/sandbox/project", "mqlab/internal/process", "mqlab/observe/confine", "mqlab/sandbox/folder",
			"mqlab/sandbox/store",
		},
		"mqlab/sandbox/folder":     {},
		"mqlab/sandbox/quickstart": {"mqlab/observe/confine", "mqlab/sandbox/folder"},
		"mqlab/sandbox/network": {
			"mqlab/sandbox/project", "mqlab/sandbox/registry",
			"mqlab/observe/tracer", "mqlab/observe/wire", "mqlab/observe/confine", "mqlab/observe/decrypt",
			"mqlab/labs", "mqlab/labs/internal/child", "mqlab/sandbox/database", "mqlab/sandbox/files",
			"mqlab/sandbox/store", "mqlab/sandbox/store/connect",
		},

		// The readers of a program's data.
		"mqlab/sandbox/store/connect":    {"mqlab/observe/confine", "mqlab/labs", "mqlab/observe/launch"},
		"mqlab/internal/dotenv":          {},
		"mqlab/sandbox/store/login":      {"mqlab/labs", "mqlab/sandbox/store/connect", "mqlab/observe/operation"},
		"mqlab/sandbox/store/sqlitecopy": {},
		"mqlab/sandbox/store": {
			"mqlab/observe/confine",
			"mqlab/labs", "mqlab/observe/mock", "mqlab/observe/moment", "mqlab/observe/operation",
			"mqlab/sandbox/store/connect", "mqlab/internal/dotenv", "mqlab/sandbox/store/login", "mqlab/sandbox/store/sqlitecopy",
		},

		// The engine of mqlab test. The judge, package assert, may import none of servicetest.
		"mqlab/internal/freeport":   {},                         // any package may import it
		"mqlab/internal/lazy":       {},                         // likewise
		"mqlab/internal/message":    {},                         // likewise
		"mqlab/internal/secretname": {},                         // likewise
		"mqlab/internal/tempdir":    {"mqlab/internal/process"}, // likewise
		"mqlab/observe/operation":   {},
		"mqlab/labs/internal/sent":  {},
		"mqlab/observe/units":       {"mqlab/observe/moment", "mqlab/observe/operation"},
		"mqlab/observe/steps":       {"mqlab/observe/moment", "mqlab/observe/operation", "mqlab/observe/units"},
		"mqlab/scenario/fault":      {"mqlab/brokers", "mqlab/observe/moment", "mqlab/observe/wire", "mqlab/observe/units"},
		"mqlab/servicetest/timing":  {"mqlab/servicetest/history"},
		"mqlab/servicetest/history": {
			"mqlab/observe/units", "mqlab/observe/steps",
			"mqlab/brokers", "mqlab/observe/moment", "mqlab/labs", "mqlab/evidence",
			"mqlab/scenario/fault", "mqlab/scenario/source",
		},
		"mqlab/servicetest/plan": {
			"mqlab/brokers", "mqlab/observe/moment", "mqlab/observe/operation", "mqlab/observe/units", "mqlab/labs",
			"mqlab/servicetest/plan/internal/choose", "mqlab/servicetest/plan/naming", "mqlab/servicetest/timing",
			"mqlab/scenario/fault", "mqlab/servicetest/history", "mqlab/scenario/source",
		},
		"mqlab/servicetest/plan/internal/choose": {
			"mqlab/observe/moment", "mqlab/observe/units", "mqlab/servicetest/timing", "mqlab/scenario/fault", "mqlab/servicetest/history",
		},
		"mqlab/servicetest/plan/naming": {
			"mqlab/observe/moment", "mqlab/labs", "mqlab/servicetest/plan/internal/choose", "mqlab/servicetest/timing",
		},
		"mqlab/servicetest/blame": {
			"mqlab/observe/moment", "mqlab/observe/steps", "mqlab/observe/units", "mqlab/evidence", "mqlab/scenario/fault", "mqlab/servicetest/history",
		},
		"mqlab/servicetest/verdict": {
			"mqlab/observe/steps",
			"mqlab/observe/moment", "mqlab/observe/units", "mqlab/labs", "mqlab/evidence", "mqlab/scenario/fault", "mqlab/servicetest/history",
			"mqlab/scenario/source",
		},
		"mqlab/servicetest/sources": {
			"mqlab/brokers", "mqlab/observe/launch", "mqlab/observe/tracer", "mqlab/observe/wire", "mqlab/labs",
			"mqlab/servicetest/history", "mqlab/sandbox/probe", "mqlab/servicetest/sender", "mqlab/servicetest/timing", "mqlab/labs/internal/topology",
			"mqlab/labs/internal/reuse",
		},
		"mqlab/servicetest/ledger/internal/callers": {"mqlab/observe/moment", "mqlab/servicetest/timing"},
		"mqlab/servicetest/ledger/internal/clocks": {
			"mqlab/observe/moment", "mqlab/observe/operation", "mqlab/observe/units", "mqlab/servicetest/ledger/internal/requests",
			"mqlab/servicetest/timing",
		},
		"mqlab/servicetest/ledger/internal/holds": {
			"mqlab/observe/moment", "mqlab/observe/wire", "mqlab/servicetest/ledger/internal/work", "mqlab/servicetest/timing",
			"mqlab/servicetest/history",
		},
		"mqlab/servicetest/ledger/internal/jobs": {
			"mqlab/observe/moment", "mqlab/observe/units", "mqlab/servicetest/ledger/internal/requests",
			"mqlab/servicetest/ledger/internal/work", "mqlab/servicetest/timing", "mqlab/sandbox/probe",
		},
		"mqlab/servicetest/ledger/internal/lockstep": {
			"mqlab/observe/moment", "mqlab/observe/units", "mqlab/servicetest/ledger/internal/work", "mqlab/servicetest/timing",
		},
		"mqlab/servicetest/ledger/internal/records": {
			"mqlab/observe/launch", "mqlab/observe/moment", "mqlab/observe/wire", "mqlab/observe/operation", "mqlab/observe/units",
			"mqlab/labs", "mqlab/servicetest/ledger/internal/callers", "mqlab/servicetest/ledger/internal/clocks",
			"mqlab/servicetest/ledger/internal/holds", "mqlab/servicetest/ledger/internal/jobs",
			"mqlab/servicetest/ledger/internal/lockstep", "mqlab/servicetest/ledger/internal/requests",
			"mqlab/servicetest/ledger/internal/timeline", "mqlab/servicetest/ledger/internal/traffic",
			"mqlab/servicetest/ledger/internal/work", "mqlab/servicetest/timing", "mqlab/scenario/fault", "mqlab/servicetest/history",
			"mqlab/sandbox/probe", "mqlab/labs/propose",
		},
		"mqlab/servicetest/ledger/internal/requests": {
			"mqlab/observe/moment", "mqlab/observe/operation", "mqlab/observe/units", "mqlab/servicetest/timing", "mqlab/sandbox/probe",
		},
		"mqlab/servicetest/ledger/internal/timeline": {"mqlab/servicetest/timing", "mqlab/servicetest/history"},
		"mqlab/servicetest/ledger/internal/traffic": {
			"mqlab/observe/moment", "mqlab/observe/wire", "mqlab/servicetest/timing", "mqlab/servicetest/history",
		},
		"mqlab/servicetest/ledger/internal/work": {
			"mqlab/observe/moment", "mqlab/observe/operation", "mqlab/observe/units", "mqlab/servicetest/timing", "mqlab/servicetest/history",
		},
		"mqlab/servicetest/ledger": {
			"mqlab/observe/launch", "mqlab/observe/moment", "mqlab/observe/wire", "mqlab/observe/operation", "mqlab/observe/units",
			"mqlab/servicetest/ledger/internal/clocks", "mqlab/servicetest/ledger/internal/jobs",
			"mqlab/servicetest/ledger/internal/records", "mqlab/servicetest/ledger/internal/requests",
			"mqlab/servicetest/ledger/internal/traffic", "mqlab/servicetest/ledger/internal/work", "mqlab/servicetest/timing",
			"mqlab/servicetest/history", "mqlab/servicetest/run/PART", "mqlab/sandbox/probe",
		},
		"mqlab/servicetest": {
			"mqlab/brokers", "mqlab/internal/process", "mqlab/observe/launch", "mqlab/observe/mock", "mqlab/observe/moment", "mqlab/observe/tracer",
			"mqlab/observe/wire", "mqlab/labs", "mqlab/labs/caller", "mqlab/evidence", "mqlab/servicetest/sources",
			"mqlab/servicetest/timing", "mqlab/servicetest/history", "mqlab/labs/internal/agenda", "mqlab/servicetest/experiment",
			"mqlab/servicetest/judge", "mqlab/labs/internal/inplace", "mqlab/labs/internal/inplace/state", "mqlab/labs/internal/reuse",
			"mqlab/servicetest/protect/harm", "mqlab/servicetest/run", "mqlab/servicetest/run/PART", "mqlab/sandbox",
			"mqlab/sandbox/quickstart", "mqlab/labs/internal/sent", "mqlab/sandbox/store/connect",
			"mqlab/labs/internal/topology", "mqlab/sandbox/probe", "mqlab/labs/propose", "mqlab/labs/servers", "mqlab/scenario/source",
			"mqlab/servicetest/discover",
		},
		"mqlab/observe/stacks": {"mqlab/observe/moment", "mqlab/observe/tracer"},

		"mqlab/observe/tracer/internal/entry": {},
		"mqlab/cmd/mqlab/internal/explain": {
			"mqlab/observe/steps",
			"mqlab/report", "mqlab/observe/moment", "mqlab/observe/units", "mqlab/evidence", "mqlab/scenario/fault", "mqlab/servicetest/history",
		},
		"mqlab/report": {
			"mqlab/observe/moment",
			"mqlab/observe/units", "mqlab/assert", "mqlab/brokers", "mqlab/evidence", "mqlab/servicetest/history", "mqlab/scenario/source",
		},
		"mqlab/report/testreport": {
			"mqlab/servicetest/plan", "mqlab/observe/units", "mqlab/assert", "mqlab/observe/launch", "mqlab/labs", "mqlab/evidence",
			"mqlab/cmd/mqlab/internal/explain",
			"mqlab/servicetest/history", "mqlab/scenario/source", "mqlab/servicetest/timing", "mqlab/report",
			"mqlab/report/secret", "mqlab/observe/moment", "mqlab/scenario/fault",
		},

		// The private parts of the engine.
		"mqlab/labs/internal/agenda": {
			"mqlab/labs", "mqlab/servicetest/plan", "mqlab/servicetest/timing", "mqlab/scenario/fault", "mqlab/servicetest/history",
			"mqlab/servicetest/run",
		},
		"mqlab/servicetest/compare": {"mqlab/observe/moment", "mqlab/observe/operation", "mqlab/labs", "mqlab/servicetest/history", "mqlab/sandbox/store"},
		"mqlab/servicetest/experiment": {
			"mqlab/brokers", "mqlab/observe/launch", "mqlab/observe/moment", "mqlab/labs", "mqlab/evidence", "mqlab/servicetest/plan",
			"mqlab/servicetest/timing", "mqlab/scenario/fault", "mqlab/servicetest/history", "mqlab/labs/internal/agenda",
			"mqlab/servicetest/judge", "mqlab/servicetest/run", "mqlab/servicetest/run/PART",
			"mqlab/sandbox",
		},
		"mqlab/servicetest/judge": {
			"mqlab/observe/launch", "mqlab/observe/moment", "mqlab/observe/units", "mqlab/labs", "mqlab/evidence",
			"mqlab/servicetest/plan", "mqlab/servicetest/timing", "mqlab/scenario/fault", "mqlab/servicetest/history",
			"mqlab/servicetest/compare", "mqlab/servicetest/run", "mqlab/servicetest/run/PART",
		},
		"mqlab/labs/internal/inplace": {
			"mqlab/observe/launch", "mqlab/observe/moment", "mqlab/labs", "mqlab/evidence", "mqlab/servicetest/ledger",
			"mqlab/servicetest/plan", "mqlab/servicetest/sources", "mqlab/servicetest/timing", "mqlab/scenario/fault",
			"mqlab/servicetest/history", "mqlab/labs/internal/agenda", "mqlab/labs/internal/inplace/footprint",
			"mqlab/labs/internal/inplace/state", "mqlab/servicetest/protect", "mqlab/servicetest/run",
			"mqlab/servicetest/run/PART", "mqlab/labs/propose",
		},
		"mqlab/labs/internal/inplace/footprint": {
			"mqlab/observe/moment", "mqlab/labs", "mqlab/servicetest/history", "mqlab/sandbox/store",
		},
		"mqlab/labs/internal/inplace/state": {
			"mqlab/observe/moment", "mqlab/observe/operation", "mqlab/observe/units", "mqlab/labs", "mqlab/servicetest/ledger",
			"mqlab/servicetest/timing", "mqlab/servicetest/history", "mqlab/servicetest/compare", "mqlab/labs/internal/inplace/footprint",
			"mqlab/servicetest/run", "mqlab/servicetest/run/PART", "mqlab/sandbox/store", "mqlab/sandbox/probe",
		},
		"mqlab/servicetest/protect": {
			"mqlab/brokers", "mqlab/observe/mock", "mqlab/observe/moment", "mqlab/observe/wire", "mqlab/observe/operation", "mqlab/labs",
			"mqlab/servicetest/ledger", "mqlab/servicetest/sources", "mqlab/servicetest/history", "mqlab/servicetest/protect/harm",
			"mqlab/servicetest/run/PART", "mqlab/sandbox/probe",
		},
		"mqlab/servicetest/protect/harm": {
			"mqlab/observe/moment", "mqlab/observe/operation", "mqlab/observe/units", "mqlab/labs", "mqlab/servicetest/protect/older",
			"mqlab/sandbox/folder", "mqlab/sandbox/store", "mqlab/sandbox/probe",
		},
		"mqlab/servicetest/protect/older": {"mqlab/observe/moment", "mqlab/labs", "mqlab/sandbox/probe"},
		"mqlab/servicetest/run": {
			"mqlab/observe/launch", "mqlab/observe/mock", "mqlab/observe/moment", "mqlab/observe/wire", "mqlab/observe/operation",
			"mqlab/observe/units", "mqlab/labs", "mqlab/labs/caller", "mqlab/servicetest/ledger", "mqlab/servicetest/plan",
			"mqlab/servicetest/sources", "mqlab/servicetest/timing", "mqlab/servicetest/history", "mqlab/servicetest/compare",
			"mqlab/servicetest/protect", "mqlab/servicetest/protect/harm", "mqlab/servicetest/protect/older",
			"mqlab/servicetest/run/PART", "mqlab/sandbox/store", "mqlab/sandbox/probe",
		},
		"mqlab/servicetest/run/PART": {
			"mqlab/brokers", "mqlab/observe/launch", "mqlab/observe/mock", "mqlab/observe/moment", "mqlab/observe/wire", "mqlab/observe/operation",
			"mqlab/observe/stacks", "mqlab/observe/steps", "mqlab/observe/units", "mqlab/labs", "mqlab/labs/caller",
			"mqlab/evidence", "mqlab/servicetest/ledger", "mqlab/servicetest/plan", "mqlab/servicetest/sources",
			"mqlab/servicetest/timing", "mqlab/scenario/fault", "mqlab/servicetest/history", "mqlab/servicetest/protect/older",
			"mqlab/servicetest/run", "mqlab/servicetest/run/PART", "mqlab/sandbox/store", "mqlab/sandbox/store/connect",
			"mqlab/sandbox/probe",
		},
	}
}

// place returns the package's key in the graph.
func place(path string) string {
	path = regexp.MustCompile(`^(mqlab/servicetest/run)/\w+`).ReplaceAllString(path, "$1/PART")
	path = regexp.MustCompile(`^(mqlab/brokers/(?:wire|standin))/\w+`).ReplaceAllString(path, "$1/PROTOCOL")
	return regexp.MustCompile(`^(mqlab/(?:brokers|compose))/(?:`+strings.Join(products.Registry().Names(), "|")+`)\b`).ReplaceAllString(path, "$1/NAME")
}

func TestImports(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-json=ImportPath,Imports,TestImports,XTestImports", "../../...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	d := json.NewDecoder(strings.NewReader(strings.ReplaceAll(string(out), "github.com/mqlab/", "")))
	seen := map[string]bool{}
	for {
		var p goPackage
		err := d.Decode(&p)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		seen[place(p.ImportPath)] = true
		checkImports(t, p)
	}
	if len(seen) != len(allowed()) {
		t.Errorf("found %d kinds of package, but the graph has %d", len(seen), len(allowed()))
	}
}

// The judge of a test in place is frozen, so nothing may lead to it from the code that experiments need.
func TestExperimentsNeedNothingOfATestInPlace(t *testing.T) {
	const engine = "github.com/mqlab/mqlab/labs/internal/"
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", engine+"experiment/...", engine+"compare/...", engine+"run/...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	for path := range strings.FieldsSeq(string(out)) {
		if below(path, engine+"inplace") {
			t.Errorf("an experiment depends on %s", path)
		}
	}
}

func checkImports(t *testing.T, p goPackage) {
	t.Helper()
	may, known := allowed()[place(p.ImportPath)]
	if !known {
		t.Errorf("%s is not in the import graph", p.ImportPath)
	}
	for _, i := range p.Imports {
		if strings.HasPrefix(i, "mqlab/") && !slices.Contains(helpers, i) && !slices.Contains(may, place(i)) {
			t.Errorf("%s imports %s", p.ImportPath, i)
		}
		first, _, _ := strings.Cut(i, "/")
		isLibrary := strings.Contains(first, ".") || strings.HasPrefix(i, "mqlab/brokers/wire/")
		if isLibrary && !below(i, libraries()[p.ImportPath]...) {
			t.Errorf("%s imports %s, which is not among the package's libraries", p.ImportPath, i)
		}
	}
	for _, i := range slices.Concat(p.Imports, p.TestImports, p.XTestImports) {
		if below(p.ImportPath, "mqlab/internal") && below(i, "mqlab/labs", "mqlab/cmd") {
			t.Errorf("%s imports %s, but lies below labs and cmd in the graph", p.ImportPath, i)
		}
		for module, homes := range fences() {
			if below(i, module) && !below(p.ImportPath, homes...) {
				t.Errorf("%s imports %s, which belongs in %v", p.ImportPath, i, homes)
			}
		}
	}
}

// below reports whether an import path is among the roots or lies below a root.
func below(path string, roots ...string) bool {
	return slices.ContainsFunc(roots, func(root string) bool { return path == root || strings.HasPrefix(path, root+"/") })
}
