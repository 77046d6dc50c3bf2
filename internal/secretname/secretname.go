// Package secretname has the patterns for the names under which programs keep secrets. Match them without regard to case.
package secretname

const (
	// Password matches the end of the name of a password. The short forms need a boundary, or COMPASS would match.
	Password = `(?:passw(?:or)?d|(?:\b|_|db|require)pass|(?-i:Pass|Pwd)|(?:[_;]|db)pwd|pw)`
	// Word matches a word that stands for a secret in any part of a name.
	Word = `(?:passw(?:or)?d|passphrase|secret|token|credentials?|(?:api|access|account|private|secret|signing)[_-]?key)`
)
