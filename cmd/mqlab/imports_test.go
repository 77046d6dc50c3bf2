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
)

// goPackage is an entry in the output of `go list -json`.
type goPackage struct {
	ImportPath                         string
	Imports, TestImports, XTestImports []string
}

// allowed returns the permitted imports between mqlab's packages. Test files are exempt. NAME
// matches any product and PROTOCOL any protocol, so a new broker needs no entry.
func allowed() map[string][]string {
	return map[string][]string{
		"mqlab/gate":                     {},
		"mqlab/gate/wire":                {},
		"mqlab/gate/moment":              {},
		"mqlab/gate/tunnel":              {},
		"mqlab/gate/tracer":              {},
		"mqlab/gate/wire/wiretest":       {"mqlab/gate/wire"},
		"mqlab/brokers":                  {},
		"mqlab/brokers/process":          {},
		"mqlab/brokers/brokertest":       {"mqlab/brokers"},
		"mqlab/brokers/NAME":             {"mqlab/brokers", "mqlab/brokers/wire/PROTOCOL"},
		"mqlab/brokers/NAME/tap":         {"mqlab/gate/wire", "mqlab/brokers/wire/PROTOCOL"},
		"mqlab/brokers/wire/PROTOCOL":    {},
		"mqlab/brokers/standin":          {},
		"mqlab/brokers/standin/PROTOCOL": {"mqlab/brokers/standin", "mqlab/brokers/wire/PROTOCOL"},
		"mqlab/labs/sender":              {"mqlab/labs", "mqlab/labs/probe", "mqlab/gate/launch", "mqlab/gate/wire"},
		"mqlab/expected":                 {},
		"mqlab/labs":                     {"mqlab/gate", "mqlab/gate/moment", "mqlab/brokers", "mqlab/brokers/process", "mqlab/labs/source"},
		"mqlab/labs/source":              {"mqlab/gate"},
		"mqlab/labs/evidence":            {"mqlab/labs", "mqlab/labs/source", "mqlab/brokers"},
		"mqlab/labs/runner":              {"mqlab/labs", "mqlab/labs/evidence", "mqlab/gate", "mqlab/brokers", "mqlab/brokers/process"},
		"mqlab/assert":                   {"mqlab/labs", "mqlab/labs/evidence", "mqlab/labs/source", "mqlab/expected"},
		"mqlab/compose":                  {"mqlab/brokers", "mqlab/brokers/standin"},
		"mqlab/compose/database":         {"mqlab/brokers", "mqlab/brokers/process"},
		"mqlab/compose/container":        {"mqlab/compose", "mqlab/brokers", "mqlab/brokers/process"},
		"mqlab/compose/native":           {"mqlab/compose", "mqlab/brokers", "mqlab/brokers/process", "mqlab/brokers/standin"},
		"mqlab/compose/NAME":             {"mqlab/compose", "mqlab/compose/native", "mqlab/brokers", "mqlab/brokers/standin", "mqlab/brokers/standin/PROTOCOL", "mqlab/brokers/wire/PROTOCOL"},
		"mqlab/compose/reaper":           {},
		"mqlab/cmd/mqlab/clitest":        {"mqlab/brokers"},
		"mqlab/cmd/mqlab/start":          {},
		"mqlab/cmd/mqlab/timeline":       {"mqlab/labs", "mqlab/labs/evidence", "mqlab/labs/source", "mqlab/gate", "mqlab/brokers"},
		"mqlab/cmd/mqlab/report":         {"mqlab/assert", "mqlab/brokers", "mqlab/labs/evidence", "mqlab/labs/source"},
		"mqlab/cmd/mqlab/consumertest":   {"mqlab/labs", "mqlab/labs/evidence", "mqlab/labs/source", "mqlab/assert", "mqlab/brokers", "mqlab/gate/moment", "mqlab/gate/wire", "mqlab/cmd/mqlab/report", "mqlab/labs/probe", "mqlab/gate/launch"},
		"mqlab/cmd/mqlab/page":           {"mqlab/assert", "mqlab/brokers", "mqlab/labs", "mqlab/labs/evidence", "mqlab/labs/source", "mqlab/cmd/mqlab/report", "mqlab/cmd/mqlab/secret", "mqlab/cmd/mqlab/timeline"},
		"mqlab/cmd/mqlab/secret":         {"mqlab/labs", "mqlab/gate/moment"},
		"mqlab/cmd/mqlab/helptext":       {"mqlab/labs", "mqlab/gate", "mqlab/assert", "mqlab/brokers", "mqlab/compose"},
		"mqlab/cmd/mqlab/interactive":    {"mqlab/labs", "mqlab/labs/runner", "mqlab/labs/source"},
		"mqlab/cmd/mqlab/role":           {"mqlab/labs", "mqlab/labs/evidence", "mqlab/gate", "mqlab/gate/wire", "mqlab/brokers", "mqlab/brokers/process", "mqlab/cmd/mqlab/role/designs", "mqlab/cmd/mqlab/role/store", "mqlab/labs/probe", "mqlab/gate/moment", "mqlab/gate/launch"},
		"mqlab/cmd/mqlab/role/designs":   {"mqlab/labs", "mqlab/gate"},
		"mqlab/labs/probe":               {"mqlab/labs"},
		"mqlab/cmd/mqlab/role/store":     {"mqlab/labs", "mqlab/cmd/mqlab/role/designs"},
		"mqlab/cmd/mqlab": {"mqlab/gate", "mqlab/gate/tunnel", "mqlab/gate/wire", "mqlab/brokers", "mqlab/brokers/brokertest", "mqlab/brokers/standin", "mqlab/brokers/NAME", "mqlab/brokers/NAME/tap",
			"mqlab/labs", "mqlab/labs/evidence", "mqlab/labs/runner", "mqlab/labs/source", "mqlab/assert", "mqlab/expected", "mqlab/cmd/mqlab/page", "mqlab/cmd/mqlab/secret",
			"mqlab/compose", "mqlab/compose/container", "mqlab/compose/database", "mqlab/compose/native", "mqlab/compose/NAME", "mqlab/cmd/mqlab/role", "mqlab/cmd/mqlab/start", "mqlab/cmd/mqlab/timeline", "mqlab/cmd/mqlab/report", "mqlab/cmd/mqlab/helptext", "mqlab/cmd/mqlab/interactive", "mqlab/cmd/mqlab/consumertest"},
		"mqlab/gate/launch":                   {"mqlab/gate/moment", "mqlab/gate/tracer", "mqlab/gate/wire", "mqlab/brokers/process"},
		"mqlab/compose/database/databasetest": {"mqlab/compose/database"},
	}
}

// place returns the package's key in the graph.
func place(path string) string {
	path = regexp.MustCompile(`^(mqlab/brokers/(?:wire|standin))/\w+`).ReplaceAllString(path, "$1/PROTOCOL")
	return regexp.MustCompile(`^(mqlab/(?:brokers|compose))/(?:`+strings.Join(registry().Names(), "|")+`)\b`).ReplaceAllString(path, "$1/NAME")
}

// fences returns the folders that may import each third-party module.
func fences() map[string][]string {
	homes := map[string][]string{
		"github.com/shirou/gopsutil":          {"mqlab/compose/native"},
		"github.com/testcontainers":           {"mqlab/compose/container"},
		"github.com/moby/moby":                {"mqlab/compose/container"},
		"github.com/containerd/errdefs":       {"mqlab/compose/container"},
		"modernc.org/sqlite":                  {"mqlab/labs/probe", "mqlab/cmd/mqlab/role"},
		"github.com/jackc/pgx":                {"mqlab/labs/probe", "mqlab/cmd/mqlab/role", "mqlab/compose/database"},
		"github.com/redis/go-redis":           {"mqlab/cmd/mqlab/role", "mqlab/compose/database"},
		"github.com/alicebob/miniredis":       {"mqlab/cmd/mqlab/role", "mqlab/compose/database"},
		"github.com/spf13/cobra":              {"mqlab/cmd/mqlab"},
		"github.com/goccy/go-yaml":            {"mqlab/labs", "mqlab/compose/container"},
		"github.com/google/jsonschema-go":     {"mqlab/labs", "mqlab/assert", "mqlab/cmd/mqlab/report"},
		"github.com/prometheus/client_golang": {"mqlab/brokers/pulsar"},
		"google.golang.org/protobuf":          {"mqlab/brokers/wire/pulsar"},
	}
	for _, p := range products() {
		homes[p.client] = append(homes[p.client], "mqlab/brokers/"+p.driver.Name(), "mqlab/brokers/wire/"+p.driver.Name(), "mqlab/brokers/standin", "mqlab/cmd/mqlab/consumertest") // the engine's tests contain programs
	}
	return homes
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

func checkImports(t *testing.T, p goPackage) {
	t.Helper()
	may, known := allowed()[place(p.ImportPath)]
	if !known {
		t.Errorf("%s is not in the import graph", p.ImportPath)
	}
	for _, i := range p.Imports {
		if strings.HasPrefix(i, "mqlab/") && !slices.Contains(may, place(i)) {
			t.Errorf("%s imports %s", p.ImportPath, i)
		}
		if p.ImportPath == "mqlab/brokers/standin/pulsar" && strings.HasPrefix(i, "github.com/") {
			t.Errorf("%s imports %s but a simulated broker must have its own protocol code", p.ImportPath, i)
		}
		std := []string{"mqlab/gate", "mqlab/gate/wire", "mqlab/brokers", "mqlab/brokers/process", "mqlab/expected", "mqlab/brokers/wire/amqp",
			"mqlab/brokers/standin/amqp", "mqlab/brokers/standin/remoting", "mqlab/compose/reaper"}
		if slices.Contains(std, p.ImportPath) {
			if first, _, _ := strings.Cut(i, "/"); strings.Contains(first, ".") {
				t.Errorf("%s imports %s but may use only the standard library", p.ImportPath, i)
			}
		}
	}
	for _, i := range slices.Concat(p.Imports, p.TestImports, p.XTestImports) {
		for module, homes := range fences() {
			if i != module && !strings.HasPrefix(i, module+"/") {
				continue
			}
			if !slices.ContainsFunc(homes, func(h string) bool { return p.ImportPath == h || strings.HasPrefix(p.ImportPath, h+"/") }) {
				t.Errorf("%s imports %s, which belongs in %v", p.ImportPath, i, homes)
			}
		}
	}
}
