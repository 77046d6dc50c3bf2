package launch

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

const ownCommand = "killing the command would not kill the consumer. Test the service's own command, such as `-- python3 consumer.py`, or use --compose SERVICE or --image IMAGE"

// ErrOutsider means that the consumer is not a descendant of the command.
var ErrOutsider = errors.New("a process that the command did not start has connected to the broker, so " + ownCommand)

// daemonClient matches commands that ask a daemon to run a program, also behind sudo, env or sh -c.
var daemonClient = regexp.MustCompile(`^(?:(?:\S*/)?(?:sudo|env|exec|sh|bash) |-\S+ |\w+=\S* )*(?:\S*/)?(docker|docker-compose|podman|nerdctl|kubectl|systemctl|supervisorctl|ssh) [^;&\n]*$`)

// CheckCommand refuses a well-known client of a daemon. Such a command must not even start,
// because its consumer could reach any broker.
func CheckCommand(command []string) error {
	if m := daemonClient.FindStringSubmatch(strings.Join(command, " ")); m != nil {
		return fmt.Errorf("%s asks a daemon to run the consumer, so %s", m[1], ownCommand)
	}
	return nil
}

// Outsider reports whether the proxy has had a connection that no traced process has made.
func (l *Launcher) Outsider() bool {
	accepted := l.Accepted()
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.Untraced == nil && accepted > l.routed
}
