package container

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// Stop is the way in which the engine stops a service in production. A zero field is not specified.
type Stop struct {
	Signal string // a name such as SIGINT, or a number
	Grace  time.Duration
}

// Stop returns the tested service's own settings.
func (s *Stack) Stop() Stop { return s.stop }

// takeStop returns the tested service's settings, and lets the engine stop the wrapper with SIGTERM.
// image is the STOPSIGNAL of the service's image.
func (p project) takeStop(image string) (s Stop, err error) {
	o := p.service()
	s.Signal = image
	if signal := o["stop_signal"]; signal != nil {
		s.Signal = cmp.Or(fmt.Sprint(signal), image)
	}
	s.Signal = strings.ToUpper(s.Signal)
	if named := strings.Trim(s.Signal, "0123456789") != ""; named {
		s.Signal = "SIG" + strings.TrimPrefix(s.Signal, "SIG")
	}
	if grace := o["stop_grace_period"]; grace != nil {
		if s.Grace, err = time.ParseDuration(fmt.Sprint(grace)); err != nil {
			return s, fmt.Errorf("read stop_grace_period of the service %q: %w", p.tested, err)
		}
	}
	o["stop_signal"] = "SIGTERM"
	delete(o, "stop_grace_period")
	return s, nil
}
