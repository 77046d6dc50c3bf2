package container

import (
	"fmt"
	"strings"
	"testing"
	"time"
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
	p.wrap(nil, nil, nil)
	if text := fmt.Sprint(p.file); strings.Contains(text, "theirs") || strings.Contains(text, "external") {
		t.Error(text)
	}
}

func TestServiceMustNotUseAnOutsideContainer(t *testing.T) {
	services := object{
		"apart":     object{"network_mode": "service:db"},
		"network":   object{"network_mode": "container:theirs"},
		"volumes":   object{"volumes_from": []any{"container:theirs:rw"}},
		"dependent": object{"depends_on": object{"volumes": nil}},
	}
	for name := range services {
		if err := (project{object{"services": services}, name}).check(); (err == nil) != (name == "apart") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestStopSettings(t *testing.T) {
	for _, c := range []struct {
		service object
		image   string
		want    Stop
	}{
		{object{}, "", Stop{}},
		{object{}, "quit", Stop{Signal: "SIGQUIT"}},
		{object{"stop_signal": "SIGINT", "stop_grace_period": "1m30s"}, "SIGQUIT", Stop{"SIGINT", 90 * time.Second}},
	} {
		got, err := project{object{"services": object{"worker": c.service}}, "worker"}.takeStop(c.image)
		if err != nil || got != c.want || c.service["stop_signal"] != "SIGTERM" {
			t.Errorf("got %+v, %v, want %+v; the wrapper gets %v", got, err, c.want, c.service["stop_signal"])
		}
	}
}
