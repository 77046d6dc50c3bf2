package database

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

// A copy takes each setting of the original that a session may change too, because those decide what a statement does.

// mysqlKept matches the settings that stay as mqlab needs them: those for the machine, for logs and replication, and those
// that would get in the way of its own reads and tables.
var mysqlKept = lazy.Regexp(`log|gtid|^wsrep|server_id|dir$|size$|^net_|encrypt|read_only|stats|^lc_messages|` +
	`select_limit|safe_updates|^max_\w+_time$|primary_key`)

// mysqlOffset returns the minutes by which the server's time zone is ahead of UTC.
const mysqlOffset = "SELECT TIMESTAMPDIFF(MINUTE, UTC_TIMESTAMP(), CONVERT_TZ(UTC_TIMESTAMP(), '+00:00', @@global.time_zone))"

// inherit takes the original's settings, now and at each later start.
func (m *mysql) inherit(ctx context.Context, from source) error {
	original, err := query(ctx, from.probe(), "SHOW GLOBAL VARIABLES")
	own, unread := query(ctx, m.probe(""), "SHOW GLOBAL VARIABLES")
	if err := cmp.Or(err, unread); err != nil {
		return fmt.Errorf("read the settings: %w", err)
	}
	for _, setting := range original {
		isEqual := slices.ContainsFunc(own, func(o []string) bool { return slices.Equal(o, setting) })
		if isEqual || mysqlKept().MatchString(setting[0]) {
			continue
		}
		if err := m.set(ctx, setting[0], setting[1]); err != nil {
			return err
		}
	}
	return m.inheritOffset(ctx, from)
}

// inheritOffset stands in for a time zone that the copy does not know, or that comes from the original's machine.
func (m *mysql) inheritOffset(ctx context.Context, from source) error {
	original, err := query(ctx, from.probe(), mysqlOffset)
	own, unread := query(ctx, m.probe(""), mysqlOffset)
	if err := cmp.Or(err, unread); err != nil || original[0][0] == own[0][0] {
		return err
	}
	minutes, _ := strconv.Atoi(original[0][0]) // a zone that the original cannot convert counts as UTC
	sign := "+"
	if minutes < 0 {
		sign, minutes = "-", -minutes
	}
	return m.set(ctx, "time_zone", fmt.Sprintf("%s%02d:%02d", sign, minutes/60, minutes%60))
}

// set leaves a setting alone if the user has chosen it, or if a session of this version does not accept it.
func (m *mysql) set(ctx context.Context, name, value string) error {
	option := strings.NewReplacer("tx_", "transaction_", "time_zone", "default_time_zone").Replace(name) + "="
	isChosen := slices.ContainsFunc(m.Settings, func(own string) bool { return strings.HasPrefix(strings.ReplaceAll(own, "-", "_"), option) })
	if isChosen || strings.ContainsAny(value, "'\\\n") {
		return nil
	}
	if _, isText := strconv.ParseFloat(value, 64); isText != nil {
		value = "'" + value + "'"
	}
	assignment := backquoted(name) + " = " + value
	refused := withSQL(ctx, m.probe(""), func(db session) error { return db.run(ctx, "SET SESSION "+assignment, "SET GLOBAL "+assignment) })
	if refused != nil {
		return ctx.Err()
	}
	start, err := os.ReadFile(m.startFile())
	return cmp.Or(err, os.WriteFile(m.startFile(), fmt.Appendf(start, "SET GLOBAL %s;\n", assignment), 0o600))
}
