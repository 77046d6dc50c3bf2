package rabbitmq

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

// Age implements brokers.Ager.
func (i *inspector) Age(ctx context.Context, queue string, by time.Duration) error {
	u := *i.admin
	u.Path, u.RawQuery = "/mqlab/age", url.Values{"queue": {queue}, "by": {by.String()}}.Encode()
	if _, err := i.manage(ctx, http.MethodPost, u); err != nil {
		return fmt.Errorf("shorten the delay in %s: %w", queue, err)
	}
	return nil
}
