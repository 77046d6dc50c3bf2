// Package expected embeds the assertions of the built-in labs. Each file has the path of its
// scenario, with expected/ instead of labs/. Package assert reads the files.
package expected

import (
	"embed"
	"io/fs"
)

//go:embed */*.yaml
var files embed.FS

// Files returns the expected files, named any/NAME.yaml or BROKER/NAME.yaml.
func Files() fs.FS { return files }
