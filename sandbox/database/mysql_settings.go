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
	"github.com/mqlab/mqlab/internal/tempdir"
)

// A copy takes each setting of the original that a session may change too, and those of mysqlOptions,
// because those decide what a statement does.

// mysqlKept matches the settings that stay as mqlab needs them: those for the machine, for logs and replication, and those
// that would get in the way of its own reads and tables.
var mysqlKept = lazy.Regexp(`log|gtid|^wsrep|server_id|dir$|size$|^net_|encrypt|read_only|stats|^lc_messages|` +
	`select_limit|safe_updates|^max_\w+_time$|primary_key`)

// mysqlOptions lists the settings that decide what a statement does, and that no session may change.
var mysqlOptions = []string{
	mysqlNameCase, "innodb_rollback_on_timeout", "event_scheduler", "innodb_autoinc_lock_mode", "innodb_deadlock_detect",
	"innodb_default_row_format", "explicit_defaults_for_timestamp", "local_infile", "max_prepared_stmt_count",
	"ft_min_word_len", "ft_max_word_len", "innodb_ft_min_token_size", "innodb_ft_max_token_size", "ngram_token_size",
}

const mysqlNameCase = "lower_case_table_names"

// mysqlOffset returns the minutes by which the server's time zone is ahead of UTC.
const mysqlOffset = "SELECT TIMESTAMPDIFF(MINUTE, UTC_TIMESTAMP(), CONVERT_TZ(UTC_TIMESTAMP(), '+00:00', @@global.time_zone))"

// inherit takes the original's settings, now and at each later start.
func (m *mysql) inherit(ctx context.Context, from source) error {
	original, err := query(ctx, from.probe(), "SHOW GLOBAL VARIABLES")
	own, unread := query(ctx, m.probe(""), "SHOW GLOBAL VARIABLES")
	if err := cmp.Or(err, unread); err != nil {
		return fmt.Errorf("read the settings: %w", err)
	}
	original = slices.DeleteFunc(original, func(setting []string) bool {
		return slices.ContainsFunc(own, func(o []string) bool { return slices.Equal(o, setting) })
	})
	if err := m.inheritOptions(ctx, original); err != nil {
		return err
	}
	for _, setting := range original {
		if mysqlKept().MatchString(setting[0]) {
			continue
		}
		if err := m.set(ctx, setting[0], setting[1]); err != nil {
			return err
		}
	}
	return m.inheritOffset(ctx, from)
}

// inheritOptions starts the server again if some of the settings that differ are among mysqlOptions. The first start
// cannot have them, because a client sends its login only to a running server.
func (m *mysql) inheritOptions(ctx context.Context, differing [][]string) error {
	hasData := slices.ContainsFunc(m.accounts, func(a Account) bool { return a.Database != "" })
	var options []string
	anew := false
	for _, setting := range differing {
		name, value := setting[0], setting[1]
		switch {
		case !slices.Contains(mysqlOptions, name), m.isChosen(name):
			continue
		case name != mysqlNameCase:
		case hasData && !m.installation.MariaDB:
			m.Owner.Filled(m.Kind, "this server cannot take the original's "+name+" any more")
			continue
		default: // 2 needs a file system that ignores case, and MySQL fixes the value when it creates its data
			value, anew = strings.Replace(value, "2", "1", 1), !m.installation.MariaDB
		}
		options = append(options, "loose-"+name+"="+value)
	}
	if options == nil {
		return nil
	}
	m.inherited = append(m.inherited, options...)
	err := m.halt(ctx, true)
	if err == nil && anew {
		err = cmp.Or(tempdir.Remove(m.data()), m.create(ctx))
	}
	if err != nil {
		return err
	}
	return m.start(ctx)
}

// isChosen reports whether the user has given a setting its value.
func (m *mysql) isChosen(name string) bool {
	option := strings.NewReplacer("tx_", "transaction_", "time_zone", "default_time_zone").Replace(name) + "="
	return slices.ContainsFunc(m.Settings, func(own string) bool { return strings.HasPrefix(strings.ReplaceAll(own, "-", "_"), option) })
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
	if m.isChosen(name) || strings.ContainsAny(value, "'\\\n") {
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
