package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
)

// Only a product's own folders and the registry may name the product. Comments and strings
// that contain a space, such as help examples, are exempt. So is the table of advice for
// client libraries, whose own names often contain that of the product.
func TestNames(t *testing.T) {
	t.Parallel()
	names := strings.Join(products.Registry().Names(), "|")
	named := regexp.MustCompile("(?i)" + names)
	home := regexp.MustCompile(`^(brokers/(standin|wire)/\w+/|(brokers|compose)/(` + names + `)/|docs/examples/|cmd/mqlab/internal/corpus/testdata/|cmd/mqlab/internal/products/products\.go$)`)
	const root, clientLibraries = "../..", "servicetest/verdict/settings.go"
	seen := 0
	err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		file, _ := filepath.Rel(root, path)
		if err != nil || !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") || home.MatchString(file) {
			return err
		}
		if file == clientLibraries {
			return nil
		}
		seen++
		files := token.NewFileSet()
		parsed, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(parsed, func(n ast.Node) bool {
			text := ""
			switch n := n.(type) {
			case *ast.Ident:
				text = n.Name
			case *ast.BasicLit:
				text = n.Value
			}
			if named.MatchString(text) && !strings.Contains(text, " ") {
				t.Errorf("%s: %s names a product", files.Position(n.Pos()), text)
			}
			return true
		})
		return nil
	})
	if err != nil || seen < 50 {
		t.Errorf("%d files were read: %v", seen, err)
	}
}
