package history

import "time"

// Forecast lists the faults that a test would begin with. Their results may call for further faults.
type Forecast struct {
	Faults []Planned     `json:"faults,omitempty"`
	Time   time.Duration `json:"time"` // an estimate
}

// Planned is a fault of a forecast.
type Planned struct {
	Name   string `json:"name"`
	Hazard Word   `json:"hazard"`
}
