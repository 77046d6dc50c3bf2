package requests

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/operation"
)

func TestRecordOfAFailureIsNoUsualWrite(t *testing.T) {
	write := func(n int, state string) []string {
		return wordsOf([]operation.Operation{{Text: "INSERT INTO inbox VALUES ($1, $2)", Args: []string{fmt.Sprint("order-", n), state}}})
	}
	var usual, random vocabulary
	for n := range 9 {
		usual, random = usual.with(write(n, "done")), random.with(write(n, strings.Repeat("x", 4+n)))
	}
	if usual.lacks(write(77, "done")) || !usual.lacks(write(77, "failed")) || random.lacks(write(77, "token")) {
		t.Errorf("the vocabularies are %v and %v", usual, random)
	}
}
