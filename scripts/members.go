//go:build ignore

// Members prints the exported fields and methods of types such as ./labs/explore/ledger.Trial, one on a line.
// It serves lint.sh for the types that have become aliases, which apidiff does not follow into another package.
package main

import (
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"log"
	"os"
	"os/exec"
	"path"
	"strings"
)

const module = "github.com/mqlab/mqlab"

func main() {
	packages := importer.ForCompiler(token.NewFileSet(), "gc", exportData)
	for _, name := range os.Args[1:] {
		folder, typeName, _ := strings.Cut(strings.TrimPrefix(name, "./"), ".")
		pkg, err := packages.Import(path.Join(module, folder))
		if err != nil {
			log.Fatalf("load %s: %v", folder, err)
		}
		if t, isType := pkg.Scope().Lookup(typeName).(*types.TypeName); isType {
			printMembers(name, t.Type())
		}
	}
}

func exportData(pkg string) (io.ReadCloser, error) {
	file, err := exec.Command("go", "list", "-export", "-f", "{{.Export}}", pkg).Output()
	if err != nil {
		return nil, err
	}
	return os.Open(strings.TrimSpace(string(file)))
}

func printMembers(name string, t types.Type) {
	if types.Comparable(t) {
		fmt.Println(name, "is comparable")
	}
	if _, isStruct := t.Underlying().(*types.Struct); !isStruct {
		fmt.Println(name, "is", describe(t.Underlying()))
	}
	printFields(name, t)
	for receiver, t := range map[string]types.Type{name: t, "*" + name: types.NewPointer(t)} {
		for m := range types.NewMethodSet(t).Methods() {
			if m.Obj().Exported() {
				fmt.Println(receiver, "has the method", m.Obj().Name(), describe(m.Type()))
			}
		}
	}
}

func printFields(name string, t types.Type) {
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem()
	}
	s, isStruct := t.Underlying().(*types.Struct)
	if !isStruct {
		return
	}
	for f := range s.Fields() {
		if f.Exported() {
			fmt.Println(name, "has the field", f.Name(), describe(f.Type()))
		}
		if f.Embedded() {
			printFields(name, f.Type())
		}
	}
}

// describe leaves out the names of parameters, and those of mqlab's packages.
func describe(t types.Type) string {
	switch t := t.(type) {
	case *types.Signature:
		return fmt.Sprintf("func(%s) (%s) variadic=%t", describe(t.Params()), describe(t.Results()), t.Variadic())
	case *types.Tuple:
		var all []string
		for v := range t.Variables() {
			all = append(all, describe(v.Type()))
		}
		return strings.Join(all, ", ")
	}
	return types.TypeString(t, func(p *types.Package) string {
		if strings.HasPrefix(p.Path(), module) {
			return ""
		}
		return p.Path()
	})
}
