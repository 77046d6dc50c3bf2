// Package labs embeds the built-in labs and their messages. Package scenario reads the files, and package runner runs them.
package labs

import (
	"embed"
	"io/fs"
)

//go:embed */*.yaml messages/*.json
var files embed.FS

// Files returns any/NAME.yaml, BROKER/NAME.yaml and messages/*.json. Files in deeper folders are not embedded.
func Files() fs.FS { return files }
