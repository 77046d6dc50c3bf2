package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

func (p postgres) describe(ctx context.Context, a Account) (v Version, err error) {
	from, err := p.sourceOf(ctx, a)
	if errors.Is(err, errNoOriginal) || errors.Is(err, errAbsent) {
		return v, nil
	} else if err != nil {
		return v, err
	}
	// A copy brings the settings of its users and of its database.
	rows, err := query(ctx, from.probe(), `SELECT name, setting FROM pg_settings WHERE source NOT IN ('user', 'database', 'database user', 'client')
		AND name IN ('server_version', 'wal_level', 'max_wal_senders', 'max_connections', 'max_prepared_transactions', 'default_transaction_isolation', 'TimeZone')`)
	for _, r := range rows {
		if r[0] == "server_version" {
			v = parseVersion(r[1])
		} else {
			p.inherited = append(p.inherited, r[0]+"="+r[1])
		}
	}
	return v, err
}

func (postgres) measure(ctx context.Context, from source) (int64, error) {
	const noSuchDatabase = "3D000"
	if strings.HasPrefix(from.database, "template") && len(from.database) == len("template0") {
		return 0, errAbsent
	}
	if from.database == "" {
		from.URL = sourceAt(from.URL, "postgres").URL
	}
	rows, err := query(ctx, from.probe(), "SELECT pg_database_size(current_database())")
	if failure, ok := errors.AsType[*pgconn.PgError](err); ok && failure.Code == noSuchDatabase {
		return 0, errAbsent
	} else if ok {
		return 0, failure // without the list of all attempts
	} else if err != nil {
		return 0, err
	}
	return strconv.ParseInt(rows[0][0], 10, 64)
}

// These queries return statements for the private server. Unlike pg_dumpall, they need no privileges.
const (
	postgresRoles = `
		SELECT format('CREATE ROLE %I', rolname) FROM pg_roles WHERE rolname !~ '^(pg_|mqlab$)'
		UNION ALL SELECT format('ALTER ROLE %I LOGIN %sSUPERUSER %sINHERIT %sCREATEROLE %sCREATEDB %sREPLICATION %sBYPASSRLS', VARIADIC rolname::text ||
			ARRAY(SELECT CASE WHEN has THEN '' ELSE 'NO' END FROM unnest(ARRAY[rolsuper, rolinherit, rolcreaterole, rolcreatedb, rolreplication, rolbypassrls]) has))
			FROM pg_roles WHERE rolname !~ '^(pg_|mqlab$)'
		UNION ALL SELECT format('GRANT %s TO %s', roleid::regrole, member::regrole) ||
			coalesce(' WITH ADMIN ' || admin_option || ', INHERIT ' || (to_jsonb(m)->>'inherit_option') || ', SET ' || (to_jsonb(m)->>'set_option'),
				CASE WHEN admin_option THEN ' WITH ADMIN OPTION' ELSE '' END)
			FROM pg_auth_members m WHERE member::regrole::text !~ '^pg_'`
	postgresCreation = `
		SELECT format('CREATE DATABASE %I TEMPLATE template0 OWNER %s ENCODING %L', datname, datdba::regrole, pg_encoding_to_char(encoding)),
			CASE j->>'datlocprovider'
				WHEN 'i' THEN format(' LOCALE_PROVIDER icu ICU_LOCALE %L', locale) || coalesce(' ICU_RULES ' || quote_literal(j->>'daticurules'), '')
				WHEN 'b' THEN format(' LOCALE_PROVIDER builtin BUILTIN_LOCALE %L', locale) ELSE '' END,
			format(' LC_COLLATE %L LC_CTYPE %L', datcollate, datctype), coalesce(locale, datcollate)
		FROM pg_database d, to_jsonb(d) j, coalesce(j->>'datlocale', j->>'daticulocale') locale WHERE datname = current_database()`
	// postgresBehaviour returns the names of the settings that decide what a statement does. Only the private server can be
	// asked, because the original may translate the categories.
	postgresBehaviour = `
		SELECT name FROM pg_settings WHERE category ~ '^(Client Connection|Query Tuning|Lock|Version and Platform|Error)'`
	// postgresChosen returns the server's own settings, with a statement for each. They go to the database, where one that
	// this machine lacks cannot keep the server from starting.
	postgresChosen = `
		SELECT name, ` + postgresTake + ` FROM pg_settings
		WHERE context IN ('user', 'superuser') AND source IN ('configuration file', 'command line', 'environment variable')
			AND name !~ 'read_only|librar|tablespace|^lc_messages$|^client_encoding$'`
	postgresTake = `format('SELECT set_config(%L, %L, true); ALTER DATABASE %I SET %1$I FROM CURRENT', name, setting, current_database())`
	// postgresCustom is postgresChosen for an application's own settings, such as app.region, which pg_settings leaves out.
	// NAMES stands for one of the next two queries.
	postgresCustom = `
		SELECT name, ` + postgresTake + ` FROM (SELECT DISTINCT name FROM (NAMES) found(name)) candidates, current_setting(name, true) setting
		WHERE name LIKE '%.%' AND setting IS NOT NULL AND name NOT IN (SELECT name FROM pg_settings)`
	// postgresInFiles needs a superuser. Any other user finds the names that the schema reads.
	postgresInFiles  = `SELECT name FROM pg_file_settings`
	postgresInSchema = `
		SELECT (regexp_matches(code, 'current_setting\s*\(\s*''([\w.]+)''', 'gi'))[1] FROM (
			SELECT prosrc FROM pg_proc WHERE oid >= 16384 UNION ALL SELECT concat(qual, with_check) FROM pg_policies
			UNION ALL SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef
			UNION ALL SELECT definition FROM pg_views WHERE schemaname !~ '^(pg_|information_schema$)') sources(code)`
	// The value of a list such as search_path has its own quotes, so only set_config takes it as it is.
	postgresSettings = `
		SELECT format('SELECT set_config(%L, %L, true); ALTER ROLE %s IN DATABASE %I SET %1$I FROM CURRENT',
			split_part(setting, '=', 1), substr(setting, strpos(setting, '=') + 1), coalesce(nullif(setrole, 0)::regrole::text, 'ALL'), current_database())
		FROM pg_db_role_setting, unnest(setconfig) setting
		WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database())) AND setting !~ '^role=|_libraries=|tablespaces?='
		ORDER BY setdatabase`
)

func (p postgres) copy(ctx context.Context, from source) error {
	return withSQL(ctx, from.probe(), func(original session) error {
		return withSQL(ctx, p.probe(""), func(private session) error {
			if made, err := private.rows(ctx, "SELECT 1 FROM pg_database WHERE datname = $1", from.database); err != nil {
				return err
			} else if made != nil {
				p.Owner.Filled(p.Kind, "the test has created "+from.database+" itself, which takes the place of that copy")
				return nil
			}
			if err := p.createLike(ctx, original, private); err != nil {
				return err
			}
			if err := p.transfer(ctx, from); err != nil {
				return err
			}
			if err := p.behaveLike(ctx, original, private); err != nil {
				return err
			}
			settings, err := original.rows(ctx, postgresSettings)
			return cmp.Or(err, private.run(ctx, slices.Concat(settings...)...))
		})
	})
}

// behaveLike takes the settings of the original's server, except those that the user has chosen.
func (p postgres) behaveLike(ctx context.Context, original, private session) error {
	settings, err := original.rows(ctx, postgresChosen)
	behaviour, unread := private.rows(ctx, postgresBehaviour)
	if err := cmp.Or(err, unread); err != nil {
		return fmt.Errorf("read the settings: %w", err)
	}
	deciding := slices.Concat(behaviour...)
	settings = slices.DeleteFunc(settings, func(s []string) bool { return !slices.Contains(deciding, s[0]) && !strings.Contains(s[0], ".") })
	for _, names := range []string{postgresInFiles, postgresInSchema} {
		custom, _ := original.rows(ctx, strings.Replace(postgresCustom, "NAMES", names, 1)) // the user may lack the right
		settings = append(settings, custom...)
	}
	var refused []string
	for _, s := range settings {
		name, statement := s[0], s[1]
		isChosen := slices.ContainsFunc(p.Settings, func(own string) bool { return strings.HasPrefix(strings.ToLower(own), strings.ToLower(name)+"=") })
		if !isChosen && private.run(ctx, statement) != nil {
			refused = append(refused, name)
		}
	}
	if refused != nil && ctx.Err() == nil {
		p.Owner.Filled(p.Kind, "this machine cannot take the original's "+strings.Join(refused, ", "))
	}
	return ctx.Err()
}

// createLike creates the users and an empty database.
func (p postgres) createLike(ctx context.Context, original, private session) error {
	const duplicate = "42710"
	roles, noRoles := original.rows(ctx, postgresRoles)
	creation, noCreation := original.rows(ctx, postgresCreation)
	if err := cmp.Or(noRoles, noCreation, p.checkExtensions(ctx, original, private)); err != nil {
		return err
	}
	for _, statement := range slices.Concat(roles...) {
		err := private.run(ctx, statement)
		if failure, ok := errors.AsType[*pgconn.PgError](err); err != nil && (!ok || failure.Code != duplicate) {
			return err
		}
	}
	statement, provider, locale, name := creation[0][0], creation[0][1], creation[0][2], creation[0][3]
	if private.run(ctx, statement+provider+locale) == nil {
		return nil
	}
	if provider != "" && private.run(ctx, statement+provider) == nil { // it sorts without the machine's locale
		return nil
	}
	p.Owner.Filled(p.Kind, "texts sort by their bytes, because this machine lacks the locale "+name)
	return private.run(ctx, statement)
}

func (p postgres) checkExtensions(ctx context.Context, original, private session) error {
	needed, err := original.rows(ctx, "SELECT extname FROM pg_extension")
	available, unread := private.rows(ctx, "SELECT name FROM pg_available_extensions")
	if err = cmp.Or(err, unread); err != nil {
		return err
	}
	for _, name := range slices.Concat(needed...) {
		if !slices.Contains(slices.Concat(available...), name) {
			usual := strings.ReplaceAll(strings.TrimPrefix(name, "pg_"), "_", "-")
			return fmt.Errorf("the extension %s is not installed; run apt install postgresql-%d-%s",
				name, p.installation.Major, cmp.Or(map[string]string{"vector": "pgvector", "postgis": "postgis-3"}[name], usual))
		}
	}
	return nil
}

// transfer leaves out subscriptions, which would take changes away from the original's.
func (p postgres) transfer(ctx context.Context, from source) error {
	at, options := *from.URL.URL, from.Query()
	maps.DeleteFunc(options, func(name string, _ []string) bool {
		return !slices.Contains([]string{"host", "port", "sslmode", "sslrootcert", "sslcert", "sslkey"}, name)
	})
	at.RawQuery = options.Encode()
	file, err := p.dump(ctx, from, []string{p.installation.tool("pg_dump"), "--no-password", "--no-subscriptions", "--no-tablespaces",
		"--no-security-labels", "--lock-wait-timeout=30000", "--dbname=" + at.String()})
	defer os.Remove(file) //nolint:errcheck // the folder is removed at the end
	if err != nil {
		return err
	}
	return p.load(ctx, file, p.installation.tool("psql"), "--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1", "--set=VERBOSITY=terse",
		"--dbname="+p.login(from.database).String())
}
