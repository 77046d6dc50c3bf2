// Package dotenv reads the file .env, which many programs load by themselves. Each language has its own dialect,
// so the parser skips a line that it does not know, and leaves a $ in a password alone.
package dotenv

import (
	"os"
	"regexp"
	"slices"
	"strings"
)

// Read returns the variables of .env in the working directory, each as NAME=VALUE.
func Read() []string {
	if info, err := os.Stat(".env"); err != nil || !info.Mode().IsRegular() { // a pipe would block
		return nil
	}
	text, _ := os.ReadFile(".env") // the program could not read it either
	return Parse(string(text))
}

// Parse returns the variables in a text, in their order. ${NAME} stands for an earlier variable, except in single quotes.
func Parse(text string) (variables []string) {
	line := regexp.MustCompile(`(?m)^\x{FEFF}?[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*=` +
		`(?:[ \t]*"((?:\\.|[^"\\])*)"|[ \t]*'([^']*)'|(.*?)(?:[ \t]#.*)?$)`)
	unescape := strings.NewReplacer(`\"`, `"`, `\\`, `\`, `\n`, "\n")
	var earlier []string
	for _, m := range line.FindAllStringSubmatch(text, -1) {
		value := strings.NewReplacer(earlier...).Replace(unescape.Replace(m[2])+strings.TrimSpace(m[4])) + m[3]
		variables, earlier = append(variables, m[1]+"="+value), slices.Insert(earlier, 0, "${"+m[1]+"}", value)
	}
	return variables
}
