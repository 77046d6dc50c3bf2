package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/moby/sys/user"
	"github.com/redis/go-redis/v9"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/sandbox/project"
	"github.com/mqlab/mqlab/scenario"
)

// HasServer reports whether an image has a database server. root is a result of Project.Root.
func HasServer(root string) bool {
	return slices.ContainsFunc(Kinds(), func(kind scenario.ProbeKind) bool { return Installation{root: root}.programs(kind) != nil })
}

// choose returns the server for a copy of an original. A container takes it from the project's images. A plain command
// does so only if this machine has none that is new enough.
func (s *Server) choose(ctx context.Context, original Version) (Installation, error) {
	inContainer := project.InsideOf(ctx) != nil
	own, notInstalled := closest(s.Kind, Installed(ctx, s.Kind), original)
	if notInstalled == nil && !inContainer && !own.predates(original, s.Kind) {
		return own, nil
	}
	images, unopened := s.inImages(ctx)
	switch best, err := closest(s.Kind, images, original); {
	case err == nil:
		s.Owner.Filled(s.Kind, fmt.Sprintf("version %s, from the image of the service %s", best.Version, best.service))
		return best, nil
	case notInstalled == nil:
		return own, nil
	case inContainer:
		return own, cmp.Or(unopened, errors.New("no image of the test has such a server; "+
			"the database must be a service of the compose file, and in the depends_on of the tested one"))
	case unopened != nil:
		return own, fmt.Errorf("%w; %w", notInstalled, unopened)
	}
	return own, notInstalled
}

func (v Version) predates(other Version, kind scenario.ProbeKind) bool {
	if kind == scenario.ProbePostgres { // its second number counts only fixes
		return v.Major < other.Major
	}
	return v.Valkey == other.Valkey && v.number() < other.number()
}

func (s *Server) inImages(ctx context.Context) (found []Installation, err error) {
	p := project.Of(ctx)
	for _, service := range p.At(ctx, s.Address) {
		root, unopened := p.Root(ctx, service)
		if err = cmp.Or(err, unopened); unopened == nil {
			found = append(found, Installation{root: root, service: service.Name}.search(ctx, s.Kind)...)
		}
	}
	return found, err
}

// accountInImage returns the user of a server from an image. It has no capabilities. PostgreSQL refuses root.
func (s *Server) accountInImage() (*confine.Account, error) {
	a := &confine.Account{Dropped: math.MaxUint64}
	if s.Kind != scenario.ProbePostgres {
		return a, nil
	}
	users, err := user.ParsePasswdFile(s.installation.files().Path("/etc/passwd"))
	for _, name := range []string{"postgres", "nobody"} {
		if i := slices.IndexFunc(users, func(u user.User) bool { return u.Name == name }); i >= 0 {
			a.UID, a.GID = uint32(users[i].Uid), uint32(users[i].Gid)
			return a, nil
		}
	}
	return nil, errors.Join(fmt.Errorf("the image of the service %s has no user postgres", s.installation.service), err)
}

// awaitOriginal waits for a neighbour that has no health check, and so may still be running its init scripts.
// The usual images take no connection from another container until then.
func (s *Server) awaitOriginal(ctx context.Context, a Account) error {
	const pause = 100 * time.Millisecond
	in := project.InsideOf(ctx)
	if in == nil || s.Original == "" {
		return nil
	}
	service, found := in.Neighbour(ctx, s.Original)
	if !found {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for !s.answers(ctx) || s.isStarting(ctx, a) {
		if !in.Runs(ctx, service) {
			return fmt.Errorf("the service %s does not run, or shares no network with the tested one", service.Name)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the service %s takes no connections after %s; see whether docker compose up starts it", service.Name, patience)
		case <-time.After(pause):
		}
	}
	return nil
}

// isStarting reports whether the original listens, and is still reading its data.
func (s *Server) isStarting(ctx context.Context, a Account) bool {
	const postgresStarts = "57P03"
	_, err := s.sourceOf(ctx, a)
	refusal, isPostgres := errors.AsType[*pgconn.PgError](err)
	return isPostgres && refusal.Code == postgresStarts || redis.IsLoadingError(err)
}

// projectLogins returns the logins that the compose file gives the original, beginning with that of a user.
func (s *Server) projectLogins(ctx context.Context, first string) (logins []project.Login) {
	defaultUser := map[scenario.ProbeKind]string{scenario.ProbePostgres: "postgres", scenario.ProbeMySQL: "root", scenario.ProbeMongo: "root"}[s.Kind]
	for _, service := range project.Of(ctx).At(ctx, s.Address) {
		for _, l := range service.Logins() {
			if l.User = cmp.Or(l.User, defaultUser); l.User == first {
				logins = slices.Insert(logins, 0, l)
			} else {
				logins = append(logins, l)
			}
		}
	}
	return logins
}
