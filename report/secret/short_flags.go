package secret

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

// Many programs take a password after -p, and many others a port, a path or a package.

var (
	// otherMeaning matches the tools whose -p is known to take no password.
	otherMeaning = lazy.Regexp(`^(mkdir|cp|install|rsync|scp|ssh|tar|cargo|pytest|node|tsc|npx|nx|dotnet|docker|docker-compose|podman|nix-shell|gunicorn|go|bash|time)$`)
	// attaches matches the tools that take -pPASSWORD.
	attaches     = lazy.Regexp(`^(mysql|mariadb|sshpass)`)
	publishesTCP = lazy.Regexp(`^([\w.-]*:)+\d{1,5}(/tcp|/udp)?$`)
	pathLike     = lazy.Regexp(`^(\.{0,2}/|~/|\.$)|\.(pid|json|ya?ml|toml|ini|conf|cfg|properties|jar|sql|sock)$`)
	shellWord    = lazy.Regexp(`[;&|]+|(?:[^\s'";&|]|'[^']*'|"[^"]*")+`)
)

// afterShortFlags returns the passwords that follow a short flag in some arguments. An argument may be a shell's command.
func afterShortFlags(args []string) (secrets []string) {
	for i, arg := range args {
		if secret := afterShortFlag(args[:i], arg); secret != "" {
			secrets = append(secrets, secret)
		} else if strings.Contains(arg, " -p") || strings.Contains(arg, " -a ") {
			secrets = append(secrets, inShellCommand(arg)...)
		}
	}
	return secrets
}

func inShellCommand(command string) (secrets []string) {
	var before []string
	for _, word := range shellWord().FindAllString(command, -1) {
		if strings.Trim(word, ";&|") == "" {
			before = nil
			continue
		}
		word = strings.NewReplacer(`'`, "", `"`, "").Replace(word)
		if secret := afterShortFlag(before, word); secret != "" {
			secrets = append(secrets, secret)
		}
		before = append(before, word)
	}
	return secrets
}

// nearby is the most arguments between a tool and its flag.
const nearby = 12

// afterShortFlag returns the password in an argument, or "".
func afterShortFlag(before []string, arg string) string {
	before = before[max(0, len(before)-nearby):]
	follows := func(flag string) bool { return len(before) > 0 && before[len(before)-1] == flag }
	ranBy := func(isTool func(string) bool) bool {
		return slices.ContainsFunc(before, func(word string) bool { return isTool(filepath.Base(word)) })
	}
	value, attached := strings.CutPrefix(arg, "-p")
	switch {
	case attached && ranBy(attaches().MatchString):
		return value
	case follows("-a") && ranBy(func(tool string) bool { return tool == "redis-cli" || tool == "valkey-cli" }):
		return arg
	case strings.HasPrefix(arg, "-p="):
		value = value[1:]
	case follows("-p") && !strings.HasPrefix(arg, "-") && !belongsToTool(before):
		value = arg
	default:
		return ""
	}
	if _, err := strconv.ParseUint(value, 10, 16); err == nil || publishesTCP().MatchString(value) || pathLike().MatchString(value) {
		return ""
	}
	return value
}

// belongsToTool reports whether the last of some arguments is a flag of a tool with another meaning of -p, and not of a
// program that the tool starts.
func belongsToTool(before []string) bool {
	for _, word := range slices.Backward(before) {
		if otherMeaning().MatchString(filepath.Base(word)) {
			return true
		}
		if namesProgram := !strings.HasPrefix(word, "-") && strings.ContainsAny(word, "./"); namesProgram || word == "--" {
			return false
		}
	}
	return false
}
