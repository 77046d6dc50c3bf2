package connect

import (
	"regexp"
	"sync"
)

// lazy compiles a pattern at its first use. Every process of a run would pay for an earlier compilation.
func lazy(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}
