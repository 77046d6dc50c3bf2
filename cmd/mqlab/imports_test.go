package main

import (
	"encoding/json"
	"errors"
	"io"
	"os/exec"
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

// layers lists the top folders from the lowest. A package imports only its own folder and lower ones. Test files are exempt.
var layers = []string{
	"internal", "gate", "observe", "brokers", "scenario", "sandbox", "compose", "evidence", "assert", "servicetest", "report",
	"expected", "labs", "cmd", "scripts", "docs",
}

// barred returns what a folder must not import, although it lies lower or in the same top folder.
func barred() map[string][]string {
	// A judge reads only values, so that saved evidence gives the same verdict again.
	world := []string{"mqlab/observe/launch", "mqlab/observe/tracer", "mqlab/sandbox", "mqlab/servicetest/run", "mqlab/servicetest/ledger"}
	return map[string][]string{
		"mqlab/assert": world, "mqlab/servicetest/history": world, "mqlab/servicetest/verdict": world, "mqlab/servicetest/blame": world,
		"mqlab/servicetest/plan": world, "mqlab/servicetest/migrate": world,
		// The footprint only guides the waits.
		"mqlab/servicetest/compare": {"mqlab/servicetest/run"}, "mqlab/servicetest/judge": {"mqlab/servicetest/run/done"},
		"mqlab/servicetest/ledger": {"mqlab/servicetest/run"}, "mqlab/servicetest": {"mqlab/compose"},
	}
}

func layerOf(path string) int { return slices.Index(layers, strings.Split(path, "/")[1]) }

// isProduct reports whether a package belongs to one broker. Only the registry and that broker's own packages import it.
func isProduct(path string) bool {
	return slices.ContainsFunc(products.Registry().Names(), func(name string) bool {
		return below(path, "mqlab/brokers/"+name, "mqlab/compose/"+name)
	})
}

func TestImports(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-json=ImportPath,Imports,TestImports,XTestImports", "../../...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	d := json.NewDecoder(strings.NewReader(strings.ReplaceAll(string(out), "github.com/mqlab/", "")))
	for {
		var p goPackage
		err := d.Decode(&p)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		checkImports(t, p)
	}
}

func checkImports(t *testing.T, p goPackage) {
	t.Helper()
	if layerOf(p.ImportPath) < 0 {
		t.Errorf("the folder of %s is not among the layers", p.ImportPath)
	}
	for _, i := range p.Imports {
		if strings.HasPrefix(i, "mqlab/") && layerOf(i) > layerOf(p.ImportPath) {
			t.Errorf("%s imports %s, which lies in a higher folder", p.ImportPath, i)
		}
		if isProduct(i) && !isProduct(p.ImportPath) && p.ImportPath != "mqlab/cmd/mqlab/internal/products" {
			t.Errorf("%s imports %s, which belongs to a single broker", p.ImportPath, i)
		}
		for folder, others := range barred() {
			if below(p.ImportPath, folder) && below(i, others...) {
				t.Errorf("%s must not import %s", p.ImportPath, i)
			}
		}
		first, _, _ := strings.Cut(i, "/")
		isLibrary := strings.Contains(first, ".") || strings.HasPrefix(i, "mqlab/brokers/wire/")
		if isLibrary && !below(i, libraries()[p.ImportPath]...) {
			t.Errorf("%s imports %s, which is not among the package's libraries", p.ImportPath, i)
		}
	}
	for _, i := range slices.Concat(p.Imports, p.TestImports, p.XTestImports) {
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
