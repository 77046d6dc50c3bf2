package store

import "context"

func (t *sqlTable) follow(context.Context) (finder, error) { return nil, errTooMany }
