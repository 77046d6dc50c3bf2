package container

import (
	"fmt"
	"strings"
	"testing"
)

func TestCopyLeadsToNothingOfTheUser(t *testing.T) {
	t.Setenv("PGPASSWORD", "theirs")
	p := project{tested: "worker", file: object{
		"services": object{
			"worker":  object{"build": ".", "image": "theirs:prod", "environment": object{"PGPASSWORD": "own"}},
			"migrate": object{"image": "theirs:prod"},
		},
		"networks": object{"shared": object{"external": true, "name": "theirs"}},
		"volumes":  object{"data": object{"driver_opts": object{"device": "/theirs"}}},
	}}
	p.isolate(nil, "copy")
	p.wrap(Service{}, nil, nil)
	if text := fmt.Sprint(p.file); strings.Contains(text, "theirs") || strings.Contains(text, "external") {
		t.Error(text)
	}
}
