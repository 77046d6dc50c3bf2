package rabbitmq

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/mqlab/mqlab/brokers"
)

// layout is what a temporary virtual host takes over. It leaves out the parameters, because a copy of a shovel or of a
// federation upstream would move real messages.
type layout struct {
	Exchanges []json.RawMessage `json:"exchanges,omitempty"`
	Queues    []json.RawMessage `json:"queues,omitempty"`
	Bindings  []json.RawMessage `json:"bindings,omitempty"`
	Policies  []json.RawMessage `json:"policies,omitempty"`
}

// AddPart implements brokers.Divider with a virtual host.
func (Driver) AddPart(ctx context.Context, at brokers.Address, name string) (_ brokers.Address, err error) {
	i, err := openInspector(ctx, at)
	if err != nil {
		return brokers.Address{}, err
	}
	defer func() { err = errors.Join(err, i.Close()) }()
	part := at.URL()
	if err := i.copyVhost(ctx, name, cmp.Or(part.User.Username(), "guest")); err != nil {
		return brokers.Address{}, fmt.Errorf("create a virtual host: %w", err)
	}
	part.Path, part.RawPath = "/"+name, ""
	return brokers.ParseAddress(part.String())
}

func (i *inspector) copyVhost(ctx context.Context, name, user string) error {
	var original layout
	var settings struct {
		QueueType   string `json:"default_queue_type,omitempty"`
		Description string `json:"description"`
	}
	if err := cmp.Or(i.list(ctx, "definitions", "", &original), i.list(ctx, "vhosts", "", &settings)); err != nil {
		return err
	}
	if settings.Description = "temporary, for mqlab test"; settings.QueueType == "undefined" {
		settings.QueueType = ""
	}
	for _, request := range []struct {
		method, kind string
		names        []string
		body         any
	}{
		{http.MethodPut, "vhosts", []string{name}, settings},
		{http.MethodPut, "permissions", []string{name, user}, map[string]string{"configure": ".*", "write": ".*", "read": ".*"}},
		{http.MethodPost, "definitions", []string{name}, original},
	} {
		body, _ := json.Marshal(request.body) // these types have no value that JSON refuses
		if _, err := i.manage(ctx, request.method, i.resource(request.kind, request.names...), body...); err != nil {
			return fmt.Errorf("%s /api/%s: %w", request.method, request.kind, err)
		}
	}
	return nil
}

// RemovePart implements brokers.Divider.
func (Driver) RemovePart(ctx context.Context, at brokers.Address, name string) (err error) {
	i, err := openInspector(ctx, at)
	if err != nil {
		return fmt.Errorf("delete the virtual host %s: %w", name, err)
	}
	defer func() { err = errors.Join(err, i.Close()) }()
	if _, err := i.manage(ctx, http.MethodDelete, i.resource("vhosts", name)); err != nil && !errors.Is(err, brokers.ErrNotFound) {
		return fmt.Errorf("delete the virtual host %s: %w", name, err)
	}
	return nil
}
