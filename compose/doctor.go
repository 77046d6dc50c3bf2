package compose

import (
	"context"
	"fmt"
	"time"
)

// Diagnosis reports whether a provider can start a product on this machine.
type Diagnosis struct {
	Provider string `json:"provider"`
	State    string `json:"state"` // ready, or the problem and a command that fixes it
}

// diagnoseTimeout limits the checks per product.
const diagnoseTimeout = 5 * time.Second

// Diagnose checks every provider of a product.
func (o *Opener) Diagnose(ctx context.Context, product string) []Diagnosis {
	ctx, cancel := context.WithTimeout(ctx, diagnoseTimeout)
	defer cancel()
	var ds []Diagnosis
	for _, name := range providers() {
		d := Diagnosis{Provider: name}
		if p, err := o.provider(name); err != nil {
			d.State = err.Error()
		} else if err := p.Missing(ctx, o, product); err != nil {
			d.State = err.Error()
		} else {
			d.State = p.Ready(ctx, o, product)
		}
		ds = append(ds, d)
	}
	switch k, err := o.Kept(ctx, product); {
	case err != nil:
		ds = append(ds, Diagnosis{"kept", err.Error()})
	case k != nil:
		ds = append(ds, Diagnosis{"kept", fmt.Sprintf("%s %s runs at %s", k.Provider, k.Version, k.Shown())})
	default:
		ds = append(ds, Diagnosis{"kept", fmt.Sprintf("none (mqlab broker up %s)", product)})
	}
	return ds
}
