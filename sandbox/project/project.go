// Package project is what a sandbox knows of the user's Compose project. The services' images have the database servers
// in the right versions, and their settings have the logins.
package project

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
)

// Service is a service other than the tested one.
type Service struct {
	Name      string
	Aliases   []string // its other host names
	Variables []string // each NAME=VALUE; the last one wins
	Command   []string // the words of its command line
	// Emulated explains why its image runs in an emulator, or is empty.
	Emulated string
	// Local is set if it shares the network of the tested container, and so is at localhost.
	Local bool
}

// Project leads to the services.
type Project interface {
	// At returns the services that may listen at HOST:PORT or at a socket.
	At(ctx context.Context, address string) []Service
	// Root returns /proc/PID/root of a process in a service's image. In there, /proc and the temporary folders are mqlab's.
	Root(ctx context.Context, s Service) (string, error)
}

type key struct{}

// With gives a project to the sandboxes that are opened with the context.
func With(ctx context.Context, p Project) context.Context { return context.WithValue(ctx, key{}, p) }

// Of returns the project of With, or one without services.
func Of(ctx context.Context) Project {
	if p, found := ctx.Value(key{}).(Project); found {
		return p
	}
	return &Inside{}
}

// Address returns the same HOST:PORT for all names of the service.
func (s Service) Address(port uint16) string { return fmt.Sprint(strings.ToLower(s.Name), ":", port) }

// Variable returns the value of a variable, or "".
func (s Service) Variable(name string) string {
	for _, variable := range slices.Backward(s.Variables) {
		if value, found := strings.CutPrefix(variable, name+"="); found {
			return value
		}
	}
	return ""
}

// Login is a user that a database's image creates. Without a name, it is the server's default user.
type Login struct{ User, Password string }

// Logins reads the variables that the usual images take, such as POSTGRES_USER with POSTGRES_PASSWORD, or
// MYSQL_ROOT_PASSWORD, and the option by which Redis gets its password.
func (s Service) Logins() (logins []Login) {
	for _, variable := range s.Variables {
		name, _, _ := strings.Cut(variable, "=")
		stem, isPassword := strings.CutSuffix(name, "_PASSWORD")
		if !isPassword || s.Variable(name) == "" {
			continue
		}
		user := cmp.Or(s.Variable(stem+"_USER"), s.Variable(stem+"_USERNAME"))
		if user == "" && strings.HasSuffix(stem, "_ROOT") {
			user = "root"
		}
		logins = append(logins, Login{user, s.Variable(name)})
	}
	if i := slices.Index(s.Command, "--requirepass"); i >= 0 && i+1 < len(s.Command) {
		logins = append(logins, Login{Password: s.Command[i+1]})
	}
	return logins
}
