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
		"mqlab/gate/wire":                {},
		"mqlab/gate/moment":              {"mqlab/internal/operation"},
		"mqlab/gate/tunnel":              {},
		"mqlab/gate/relay":               {"mqlab/internal/operation"},
		"mqlab/gate/tracer":              {"mqlab/internal/confine", "mqlab/internal/decrypt", "mqlab/internal/operation", "mqlab/gate/tracer/internal/entry"},
		"mqlab/gate/wire/wiretest":       {"mqlab/gate/wire"},
		"mqlab/brokers":                  {},
		"mqlab/brokers/process":          {},
		"mqlab/brokers/brokertest":       {"mqlab/brokers"},
		"mqlab/brokers/NAME":             {"mqlab/brokers", "mqlab/brokers/internal/simclock", "mqlab/brokers/wire/PROTOCOL"},
		"mqlab/brokers/NAME/tap":         {"mqlab/gate/wire", "mqlab/brokers/wire/PROTOCOL"},
		"mqlab/brokers/wire/PROTOCOL":    {},
		"mqlab/brokers/standin":          {},
		"mqlab/brokers/standin/PROTOCOL": {"mqlab/brokers/standin", "mqlab/brokers/internal/simclock", "mqlab/brokers/wire/PROTOCOL"},
		"mqlab/labs/internal/reuse":      {"mqlab/gate/tracer", "mqlab/internal/confine", "mqlab/internal/operation"},
		"mqlab/labs/sender":              {"mqlab/labs/internal/reuse", "mqlab/labs", "mqlab/gate/launch", "mqlab/gate/moment", "mqlab/gate/tracer", "mqlab/gate/wire"},
		"mqlab/gate/mock":                {"mqlab/internal/operation", "mqlab/internal/textfile", "mqlab/gate/moment", "mqlab/gate/wire"},
		"mqlab/labs/propose":             {"mqlab/internal/operation", "mqlab/labs", "mqlab/labs/probe", "mqlab/gate/moment", "mqlab/gate/mock", "mqlab/internal/dotenv", "mqlab/labs/internal/store/connect", "mqlab/labs/internal/store/login", "mqlab/labs/internal/store/sqlitecopy"},
		"mqlab/labs/survey":              {"mqlab/gate/tracer", "mqlab/labs/internal/topology", "mqlab/labs/internal/sandbox", "mqlab/labs/servers", "mqlab/labs", "mqlab/brokers", "mqlab/gate/launch", "mqlab/gate/wire", "mqlab/gate/mock", "mqlab/gate/moment", "mqlab/labs/probe", "mqlab/labs/internal/protect/harm", "mqlab/labs/internal/sent", "mqlab/labs/internal/store"},
		"mqlab/labs/caller":              {"mqlab/labs", "mqlab/gate/launch", "mqlab/gate/tracer"},
		"mqlab/labs/servers":             {"mqlab/internal/confine", "mqlab/labs/internal/child", "mqlab/labs/internal/sandbox/database", "mqlab/internal/dotenv", "mqlab/labs", "mqlab/gate/launch", "mqlab/gate/tracer", "mqlab/gate/wire", "mqlab/brokers/process"},
		"mqlab/docs/examples":            {},
		"mqlab/docs/examples/payment":    {},
		"mqlab/docs/examples/sms":        {},
		"mqlab/internal/dbserver":        {"mqlab/brokers/process"},
		"mqlab/internal/short":           {},
		"mqlab/cmd/mqlab/internal/corpus": {
			"mqlab/assert", "mqlab/brokers/process", "mqlab/cmd/mqlab/internal/exit", "mqlab/cmd/mqlab/report",
			"mqlab/cmd/mqlab/testreport", "mqlab/labs/evidence", "mqlab/labs/explore", "mqlab/labs/history",
		},
		"mqlab/expected":      {},
		"mqlab/labs":          {"mqlab/gate", "mqlab/gate/mock", "mqlab/gate/moment", "mqlab/brokers", "mqlab/brokers/process", "mqlab/labs/fault", "mqlab/labs/source"},
		"mqlab/labs/source":   {"mqlab/gate"},
		"mqlab/labs/evidence": {"mqlab/labs", "mqlab/labs/source", "mqlab/brokers"},
		"mqlab/labs/runner":   {"mqlab/labs", "mqlab/labs/evidence", "mqlab/gate", "mqlab/brokers", "mqlab/brokers/process"},
		"mqlab/assert": {
			"mqlab/assert/blame", "mqlab/assert/internal/verdict", "mqlab/labs", "mqlab/labs/evidence", "mqlab/labs/history", "mqlab/labs/source",
		},
		"mqlab/compose":                {"mqlab/brokers", "mqlab/brokers/process", "mqlab/brokers/standin"},
		"mqlab/compose/database":       {"mqlab/internal/dbserver", "mqlab/brokers", "mqlab/brokers/process"},
		"mqlab/compose/container":      {"mqlab/internal/project", "mqlab/compose", "mqlab/brokers", "mqlab/brokers/process"},
		"mqlab/compose/native":         {"mqlab/compose", "mqlab/brokers", "mqlab/brokers/process", "mqlab/brokers/standin"},
		"mqlab/compose/NAME":           {"mqlab/compose", "mqlab/compose/native", "mqlab/brokers", "mqlab/brokers/standin", "mqlab/brokers/standin/PROTOCOL", "mqlab/brokers/wire/PROTOCOL"},
		"mqlab/compose/reaper":         {},
		"mqlab/cmd/mqlab/clitest":      {"mqlab/brokers", "mqlab/internal/short"},
		"mqlab/cmd/mqlab/scheduler":    {"mqlab/brokers", "mqlab/compose", "mqlab/labs", "mqlab/labs/runner"},
		"mqlab/cmd/mqlab/start":        {},
		"mqlab/cmd/mqlab/linux":        {"mqlab/internal/project"},
		"mqlab/cmd/mqlab/timeline":     {"mqlab/labs", "mqlab/labs/evidence", "mqlab/labs/source", "mqlab/gate", "mqlab/brokers"},
		"mqlab/cmd/mqlab/page":         {"mqlab/gate/moment", "mqlab/assert", "mqlab/brokers", "mqlab/labs", "mqlab/labs/evidence", "mqlab/labs/source", "mqlab/cmd/mqlab/report", "mqlab/cmd/mqlab/secret", "mqlab/cmd/mqlab/timeline"},
		"mqlab/cmd/mqlab/secret":       {"mqlab/labs", "mqlab/labs/source", "mqlab/gate/moment"},
		"mqlab/cmd/mqlab/helptext":     {"mqlab/labs", "mqlab/gate", "mqlab/assert", "mqlab/brokers", "mqlab/compose"},
		"mqlab/cmd/mqlab/interactive":  {"mqlab/labs", "mqlab/labs/runner", "mqlab/labs/source"},
		"mqlab/cmd/mqlab/role":         {"mqlab/labs", "mqlab/labs/evidence", "mqlab/labs/probe", "mqlab/gate", "mqlab/gate/wire", "mqlab/brokers", "mqlab/cmd/mqlab/role/designs", "mqlab/cmd/mqlab/role/program", "mqlab/cmd/mqlab/role/store"},
		"mqlab/cmd/mqlab/role/program": {"mqlab/labs", "mqlab/labs/probe", "mqlab/labs/sender", "mqlab/gate", "mqlab/gate/launch", "mqlab/gate/moment", "mqlab/gate/wire", "mqlab/brokers", "mqlab/brokers/process", "mqlab/cmd/mqlab/role/store"},
		"mqlab/cmd/mqlab/role/designs": {"mqlab/labs", "mqlab/gate"},
		"mqlab/labs/probe":             {"mqlab/internal/confine", "mqlab/labs", "mqlab/gate/launch", "mqlab/gate/tracer", "mqlab/labs/internal/store/connect", "mqlab/labs/internal/store/sqlitecopy"},
		"mqlab/cmd/mqlab/role/store":   {"mqlab/labs", "mqlab/cmd/mqlab/role/designs"},
		"mqlab/cmd/mqlab": {
			"mqlab/labs/explore",
			"mqlab/assert", "mqlab/brokers", "mqlab/brokers/standin", "mqlab/cmd/mqlab/helptext", "mqlab/cmd/mqlab/interactive",
			"mqlab/cmd/mqlab/internal/console", "mqlab/cmd/mqlab/internal/exit", "mqlab/cmd/mqlab/internal/products",
			"mqlab/cmd/mqlab/internal/testcmd", "mqlab/cmd/mqlab/linux", "mqlab/cmd/mqlab/page", "mqlab/cmd/mqlab/report",
			"mqlab/cmd/mqlab/role", "mqlab/cmd/mqlab/scheduler", "mqlab/cmd/mqlab/start", "mqlab/cmd/mqlab/testreport",
			"mqlab/cmd/mqlab/timeline", "mqlab/compose", "mqlab/compose/container", "mqlab/compose/database",
			"mqlab/compose/native", "mqlab/expected", "mqlab/gate", "mqlab/gate/tracer", "mqlab/gate/wire", "mqlab/labs",
			"mqlab/labs/evidence", "mqlab/labs/history", "mqlab/labs/runner", "mqlab/labs/source",
		},
		"mqlab/cmd/mqlab/internal/exit": {"mqlab/assert"},
		"mqlab/cmd/mqlab/internal/console": {
			"mqlab/cmd/mqlab/internal/exit", "mqlab/cmd/mqlab/report", "mqlab/cmd/mqlab/timeline", "mqlab/compose",
			"mqlab/labs/source",
		},
		"mqlab/cmd/mqlab/internal/products": {
			"mqlab/brokers", "mqlab/brokers/NAME", "mqlab/brokers/NAME/tap", "mqlab/compose", "mqlab/compose/NAME",
			"mqlab/gate/wire",
		},
		"mqlab/cmd/mqlab/internal/testcmd": {
			"mqlab/internal/project", "mqlab/assert", "mqlab/brokers", "mqlab/cmd/mqlab/interactive", "mqlab/cmd/mqlab/internal/console",
			"mqlab/cmd/mqlab/internal/exit", "mqlab/cmd/mqlab/internal/products", "mqlab/cmd/mqlab/linux", "mqlab/cmd/mqlab/report",
			"mqlab/cmd/mqlab/scheduler", "mqlab/cmd/mqlab/secret", "mqlab/cmd/mqlab/testreport", "mqlab/cmd/mqlab/timeline",
			"mqlab/compose", "mqlab/compose/container", "mqlab/compose/native", "mqlab/gate/launch", "mqlab/gate/tracer", "mqlab/gate/tunnel",
			"mqlab/gate/wire", "mqlab/internal/dotenv", "mqlab/labs", "mqlab/labs/evidence", "mqlab/labs/explore",
			"mqlab/labs/explore/timing", "mqlab/labs/fault", "mqlab/labs/history", "mqlab/labs/propose", "mqlab/labs/runner",
			"mqlab/labs/servers", "mqlab/labs/source", "mqlab/labs/survey", "mqlab/cmd/mqlab/internal/samples", "mqlab/gate/mock", "mqlab/gate/moment",
		},
		"mqlab/brokers/internal/simclock":     {},
		"mqlab/gate/launch":                   {"mqlab/internal/confine", "mqlab/internal/decrypt", "mqlab/internal/operation", "mqlab/internal/stacks", "mqlab/gate/mock", "mqlab/gate/moment", "mqlab/gate/relay", "mqlab/gate/tracer", "mqlab/gate/wire", "mqlab/brokers/process"},
		"mqlab/compose/database/databasetest": {"mqlab/internal/short", "mqlab/compose/database", "mqlab/brokers/process"},

		// The way of a message to its handler.
		"mqlab/labs/internal/sandbox/registry": {},
		"mqlab/internal/textfile":              {},
		"mqlab/cmd/mqlab/internal/samples":     {"mqlab/labs", "mqlab/labs/source"},
		"mqlab/labs/internal/topology":         {"mqlab/brokers", "mqlab/gate/wire", "mqlab/labs"},

		// The sandbox.
		"mqlab/internal/confine":    {"mqlab/internal/decrypt"},
		"mqlab/internal/project":    {"mqlab/internal/confine"},
		"mqlab/internal/decrypt":    {"mqlab/internal/operation"},
		"mqlab/labs/internal/child": {"mqlab/internal/confine", "mqlab/brokers/process", "mqlab/gate/launch", "mqlab/gate/tracer", "mqlab/internal/dbserver"},
		"mqlab/labs/internal/sandbox": {
			"mqlab/internal/project", "mqlab/labs/internal/sandbox/quickstart",
			"mqlab/brokers", "mqlab/gate/launch", "mqlab/gate/mock", "mqlab/gate/moment",
			"mqlab/gate/tracer", "mqlab/gate/wire", "mqlab/internal/confine", "mqlab/internal/dotenv",
			"mqlab/labs", "mqlab/labs/internal/sandbox/database", "mqlab/labs/internal/sandbox/files", "mqlab/labs/internal/sandbox/network",
			"mqlab/labs/internal/store", "mqlab/labs/internal/store/connect", "mqlab/labs/probe", "mqlab/labs/servers",
		},
		"mqlab/labs/internal/sandbox/database": {
			"mqlab/internal/confine", "mqlab/internal/project", "mqlab/gate/wire", "mqlab/internal/dbserver", "mqlab/labs", "mqlab/labs/internal/child",
			"mqlab/labs/internal/sandbox/folder", "mqlab/labs/internal/store", "mqlab/labs/internal/store/connect", "mqlab/labs/internal/store/login",
		},
		"mqlab/labs/internal/sandbox/files": {
			"mqlab/internal/project", "mqlab/brokers/process", "mqlab/internal/confine", "mqlab/labs/internal/sandbox/folder",
			"mqlab/labs/internal/store",
		},
		"mqlab/labs/internal/sandbox/folder":     {},
		"mqlab/labs/internal/sandbox/quickstart": {"mqlab/internal/confine", "mqlab/labs/internal/sandbox/folder"},
		"mqlab/labs/internal/sandbox/network": {
			"mqlab/internal/project", "mqlab/labs/internal/sandbox/registry",
			"mqlab/gate/tracer", "mqlab/gate/wire", "mqlab/internal/confine", "mqlab/internal/decrypt",
			"mqlab/labs", "mqlab/labs/internal/child", "mqlab/labs/internal/sandbox/database", "mqlab/labs/internal/sandbox/files",
			"mqlab/labs/internal/store", "mqlab/labs/internal/store/connect",
		},

		// The readers of a program's data.
		"mqlab/labs/internal/store/connect":    {"mqlab/internal/confine", "mqlab/labs", "mqlab/gate/launch"},
		"mqlab/internal/dotenv":                {},
		"mqlab/labs/internal/store/login":      {"mqlab/labs", "mqlab/labs/internal/store/connect", "mqlab/internal/operation"},
		"mqlab/labs/internal/store/sqlitecopy": {},
		"mqlab/labs/internal/store": {
			"mqlab/internal/confine",
			"mqlab/labs", "mqlab/gate/mock", "mqlab/gate/moment", "mqlab/internal/operation",
			"mqlab/labs/internal/store/connect", "mqlab/internal/dotenv", "mqlab/labs/internal/store/login", "mqlab/labs/internal/store/sqlitecopy",
		},

		// The engine of mqlab test. The judge, package assert, may import none of labs/explore.
		"mqlab/internal/freeport":   {},                        // any package may import it
		"mqlab/internal/lazy":       {},                        // likewise
		"mqlab/internal/message":    {},                        // likewise
		"mqlab/internal/secretname": {},                        // likewise
		"mqlab/internal/tempdir":    {"mqlab/brokers/process"}, // likewise
		"mqlab/internal/operation":  {},
		"mqlab/labs/internal/sent":  {},
		"mqlab/internal/units":      {"mqlab/gate/moment", "mqlab/internal/operation"},
		"mqlab/internal/steps":      {"mqlab/gate/moment", "mqlab/internal/operation", "mqlab/internal/units"},
		"mqlab/labs/fault":          {"mqlab/brokers", "mqlab/gate/moment", "mqlab/gate/wire", "mqlab/internal/units"},
		"mqlab/labs/explore/timing": {"mqlab/labs/history"},
		"mqlab/labs/history": {
			"mqlab/internal/units", "mqlab/internal/steps",
			"mqlab/brokers", "mqlab/gate/moment", "mqlab/labs", "mqlab/labs/evidence",
			"mqlab/labs/fault", "mqlab/labs/source",
		},
		"mqlab/labs/explore/plan": {
			"mqlab/brokers", "mqlab/gate/moment", "mqlab/internal/operation", "mqlab/internal/units", "mqlab/labs",
			"mqlab/labs/explore/plan/internal/choose", "mqlab/labs/explore/plan/naming", "mqlab/labs/explore/timing",
			"mqlab/labs/fault", "mqlab/labs/history", "mqlab/labs/source",
		},
		"mqlab/labs/explore/plan/internal/choose": {
			"mqlab/gate/moment", "mqlab/internal/units", "mqlab/labs/explore/timing", "mqlab/labs/fault", "mqlab/labs/history",
		},
		"mqlab/labs/explore/plan/naming": {
			"mqlab/gate/moment", "mqlab/labs", "mqlab/labs/explore/plan/internal/choose", "mqlab/labs/explore/timing",
		},
		"mqlab/assert/blame": {
			"mqlab/gate/moment", "mqlab/internal/steps", "mqlab/internal/units", "mqlab/labs/evidence", "mqlab/labs/fault", "mqlab/labs/history",
		},
		"mqlab/assert/verdict": {
			"mqlab/internal/steps",
			"mqlab/gate/moment", "mqlab/internal/units", "mqlab/labs", "mqlab/labs/evidence", "mqlab/labs/fault", "mqlab/labs/history",
			"mqlab/labs/source",
		},
		"mqlab/labs/explore/sources": {
			"mqlab/brokers", "mqlab/gate/launch", "mqlab/gate/tracer", "mqlab/gate/wire", "mqlab/labs",
			"mqlab/labs/history", "mqlab/labs/probe", "mqlab/labs/sender", "mqlab/labs/explore/timing", "mqlab/labs/internal/topology",
			"mqlab/labs/internal/reuse",
		},
		"mqlab/labs/explore/ledger/internal/callers": {"mqlab/gate/moment", "mqlab/labs/explore/timing"},
		"mqlab/labs/explore/ledger/internal/clocks": {
			"mqlab/gate/moment", "mqlab/internal/operation", "mqlab/internal/units", "mqlab/labs/explore/ledger/internal/requests",
			"mqlab/labs/explore/timing",
		},
		"mqlab/labs/explore/ledger/internal/holds": {
			"mqlab/gate/moment", "mqlab/gate/wire", "mqlab/labs/explore/ledger/internal/work", "mqlab/labs/explore/timing",
			"mqlab/labs/history",
		},
		"mqlab/labs/explore/ledger/internal/jobs": {
			"mqlab/gate/moment", "mqlab/internal/units", "mqlab/labs/explore/ledger/internal/requests",
			"mqlab/labs/explore/ledger/internal/work", "mqlab/labs/explore/timing", "mqlab/labs/probe",
		},
		"mqlab/labs/explore/ledger/internal/lockstep": {
			"mqlab/gate/moment", "mqlab/internal/units", "mqlab/labs/explore/ledger/internal/work", "mqlab/labs/explore/timing",
		},
		"mqlab/labs/explore/ledger/internal/records": {
			"mqlab/gate/launch", "mqlab/gate/moment", "mqlab/gate/wire", "mqlab/internal/operation", "mqlab/internal/units",
			"mqlab/labs", "mqlab/labs/explore/ledger/internal/callers", "mqlab/labs/explore/ledger/internal/clocks",
			"mqlab/labs/explore/ledger/internal/holds", "mqlab/labs/explore/ledger/internal/jobs",
			"mqlab/labs/explore/ledger/internal/lockstep", "mqlab/labs/explore/ledger/internal/requests",
			"mqlab/labs/explore/ledger/internal/timeline", "mqlab/labs/explore/ledger/internal/traffic",
			"mqlab/labs/explore/ledger/internal/work", "mqlab/labs/explore/timing", "mqlab/labs/fault", "mqlab/labs/history",
			"mqlab/labs/probe", "mqlab/labs/propose",
		},
		"mqlab/labs/explore/ledger/internal/requests": {
			"mqlab/gate/moment", "mqlab/internal/operation", "mqlab/internal/units", "mqlab/labs/explore/timing", "mqlab/labs/probe",
		},
		"mqlab/labs/explore/ledger/internal/timeline": {"mqlab/labs/explore/timing", "mqlab/labs/history"},
		"mqlab/labs/explore/ledger/internal/traffic": {
			"mqlab/gate/moment", "mqlab/gate/wire", "mqlab/labs/explore/timing", "mqlab/labs/history",
		},
		"mqlab/labs/explore/ledger/internal/work": {
			"mqlab/gate/moment", "mqlab/internal/operation", "mqlab/internal/units", "mqlab/labs/explore/timing", "mqlab/labs/history",
		},
		"mqlab/labs/explore/ledger": {
			"mqlab/gate/launch", "mqlab/gate/moment", "mqlab/gate/wire", "mqlab/internal/operation", "mqlab/internal/units",
			"mqlab/labs/explore/ledger/internal/clocks", "mqlab/labs/explore/ledger/internal/jobs",
			"mqlab/labs/explore/ledger/internal/records", "mqlab/labs/explore/ledger/internal/requests",
			"mqlab/labs/explore/ledger/internal/traffic", "mqlab/labs/explore/ledger/internal/work", "mqlab/labs/explore/timing",
			"mqlab/labs/history", "mqlab/labs/internal/run/PART", "mqlab/labs/probe",
		},
		"mqlab/labs/explore": {
			"mqlab/brokers", "mqlab/brokers/process", "mqlab/gate/launch", "mqlab/gate/mock", "mqlab/gate/moment", "mqlab/gate/tracer",
			"mqlab/gate/wire", "mqlab/labs", "mqlab/labs/caller", "mqlab/labs/evidence", "mqlab/labs/explore/sources",
			"mqlab/labs/explore/timing", "mqlab/labs/history", "mqlab/labs/internal/agenda", "mqlab/labs/internal/experiment",
			"mqlab/labs/internal/experiment/judge", "mqlab/labs/internal/inplace", "mqlab/labs/internal/inplace/state", "mqlab/labs/internal/reuse",
			"mqlab/labs/internal/protect/harm", "mqlab/labs/internal/run", "mqlab/labs/internal/run/PART", "mqlab/labs/internal/sandbox",
			"mqlab/labs/internal/sandbox/quickstart", "mqlab/labs/internal/sent", "mqlab/labs/internal/store/connect",
			"mqlab/labs/internal/topology", "mqlab/labs/probe", "mqlab/labs/propose", "mqlab/labs/servers", "mqlab/labs/source",
			"mqlab/labs/survey",
		},
		"mqlab/internal/stacks": {"mqlab/gate/moment", "mqlab/gate/tracer"},

		"mqlab/gate/tracer/internal/entry": {},
		"mqlab/cmd/mqlab/internal/explain": {
			"mqlab/internal/steps",
			"mqlab/cmd/mqlab/report", "mqlab/gate/moment", "mqlab/internal/units", "mqlab/labs/evidence", "mqlab/labs/fault", "mqlab/labs/history",
		},
		"mqlab/cmd/mqlab/report": {
			"mqlab/gate/moment",
			"mqlab/internal/units", "mqlab/assert", "mqlab/brokers", "mqlab/labs/evidence", "mqlab/labs/history", "mqlab/labs/source",
		},
		"mqlab/cmd/mqlab/testreport": {
			"mqlab/labs/explore/plan", "mqlab/internal/units", "mqlab/assert", "mqlab/gate/launch", "mqlab/labs", "mqlab/labs/evidence",
			"mqlab/cmd/mqlab/internal/explain",
			"mqlab/labs/history", "mqlab/labs/source", "mqlab/labs/explore/timing", "mqlab/cmd/mqlab/report",
			"mqlab/cmd/mqlab/secret", "mqlab/gate/moment", "mqlab/labs/fault",
		},

		// The private parts of the engine.
		"mqlab/labs/internal/agenda": {
			"mqlab/labs", "mqlab/labs/explore/plan", "mqlab/labs/explore/timing", "mqlab/labs/fault", "mqlab/labs/history",
			"mqlab/labs/internal/run",
		},
		"mqlab/labs/internal/compare": {"mqlab/gate/moment", "mqlab/internal/operation", "mqlab/labs", "mqlab/labs/history", "mqlab/labs/internal/store"},
		"mqlab/labs/internal/experiment": {
			"mqlab/brokers", "mqlab/gate/launch", "mqlab/gate/moment", "mqlab/labs", "mqlab/labs/evidence", "mqlab/labs/explore/plan",
			"mqlab/labs/explore/timing", "mqlab/labs/fault", "mqlab/labs/history", "mqlab/labs/internal/agenda",
			"mqlab/labs/internal/experiment/judge", "mqlab/labs/internal/run", "mqlab/labs/internal/run/PART",
			"mqlab/labs/internal/sandbox",
		},
		"mqlab/labs/internal/experiment/judge": {
			"mqlab/gate/launch", "mqlab/gate/moment", "mqlab/internal/units", "mqlab/labs", "mqlab/labs/evidence",
			"mqlab/labs/explore/plan", "mqlab/labs/explore/timing", "mqlab/labs/fault", "mqlab/labs/history",
			"mqlab/labs/internal/compare", "mqlab/labs/internal/run", "mqlab/labs/internal/run/PART",
		},
		"mqlab/labs/internal/inplace": {
			"mqlab/gate/launch", "mqlab/gate/moment", "mqlab/labs", "mqlab/labs/evidence", "mqlab/labs/explore/ledger",
			"mqlab/labs/explore/plan", "mqlab/labs/explore/sources", "mqlab/labs/explore/timing", "mqlab/labs/fault",
			"mqlab/labs/history", "mqlab/labs/internal/agenda", "mqlab/labs/internal/inplace/footprint",
			"mqlab/labs/internal/inplace/state", "mqlab/labs/internal/protect", "mqlab/labs/internal/run",
			"mqlab/labs/internal/run/PART", "mqlab/labs/propose",
		},
		"mqlab/labs/internal/inplace/footprint": {
			"mqlab/gate/moment", "mqlab/labs", "mqlab/labs/history", "mqlab/labs/internal/store",
		},
		"mqlab/labs/internal/inplace/state": {
			"mqlab/gate/moment", "mqlab/internal/operation", "mqlab/internal/units", "mqlab/labs", "mqlab/labs/explore/ledger",
			"mqlab/labs/explore/timing", "mqlab/labs/history", "mqlab/labs/internal/compare", "mqlab/labs/internal/inplace/footprint",
			"mqlab/labs/internal/run", "mqlab/labs/internal/run/PART", "mqlab/labs/internal/store", "mqlab/labs/probe",
		},
		"mqlab/labs/internal/protect": {
			"mqlab/brokers", "mqlab/gate/mock", "mqlab/gate/moment", "mqlab/gate/wire", "mqlab/internal/operation", "mqlab/labs",
			"mqlab/labs/explore/ledger", "mqlab/labs/explore/sources", "mqlab/labs/history", "mqlab/labs/internal/protect/harm",
			"mqlab/labs/internal/run/PART", "mqlab/labs/probe",
		},
		"mqlab/labs/internal/protect/harm": {
			"mqlab/gate/moment", "mqlab/internal/operation", "mqlab/internal/units", "mqlab/labs", "mqlab/labs/internal/protect/older",
			"mqlab/labs/internal/sandbox/folder", "mqlab/labs/internal/store", "mqlab/labs/probe",
		},
		"mqlab/labs/internal/protect/older": {"mqlab/gate/moment", "mqlab/labs", "mqlab/labs/probe"},
		"mqlab/labs/internal/run": {
			"mqlab/gate/launch", "mqlab/gate/mock", "mqlab/gate/moment", "mqlab/gate/wire", "mqlab/internal/operation",
			"mqlab/internal/units", "mqlab/labs", "mqlab/labs/caller", "mqlab/labs/explore/ledger", "mqlab/labs/explore/plan",
			"mqlab/labs/explore/sources", "mqlab/labs/explore/timing", "mqlab/labs/history", "mqlab/labs/internal/compare",
			"mqlab/labs/internal/protect", "mqlab/labs/internal/protect/harm", "mqlab/labs/internal/protect/older",
			"mqlab/labs/internal/run/PART", "mqlab/labs/internal/store", "mqlab/labs/probe",
		},
		"mqlab/labs/internal/run/PART": {
			"mqlab/brokers", "mqlab/gate/launch", "mqlab/gate/mock", "mqlab/gate/moment", "mqlab/gate/wire", "mqlab/internal/operation",
			"mqlab/internal/stacks", "mqlab/internal/steps", "mqlab/internal/units", "mqlab/labs", "mqlab/labs/caller",
			"mqlab/labs/evidence", "mqlab/labs/explore/ledger", "mqlab/labs/explore/plan", "mqlab/labs/explore/sources",
			"mqlab/labs/explore/timing", "mqlab/labs/fault", "mqlab/labs/history", "mqlab/labs/internal/protect/older",
			"mqlab/labs/internal/run", "mqlab/labs/internal/run/PART", "mqlab/labs/internal/store", "mqlab/labs/internal/store/connect",
			"mqlab/labs/probe",
		},
	}
}

// place returns the package's key in the graph.
func place(path string) string {
	path = regexp.MustCompile(`^(mqlab/labs/internal/run)/\w+`).ReplaceAllString(path, "$1/PART")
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
