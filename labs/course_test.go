package labs

import (
	"io/fs"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestEachLabHasOneTopic(t *testing.T) {
	files, err := fs.Glob(Files(), "*/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var all, placed []string
	for _, file := range files {
		all = append(all, strings.TrimSuffix(path.Base(file), ".yaml"))
	}
	for _, topic := range Topics() {
		placed = append(placed, topic.Labs...)
	}
	slices.Sort(all)
	slices.Sort(placed)
	if diff := cmp.Diff(slices.Compact(all), placed); diff != "" {
		t.Errorf("list each lab once in course.go (-files +topics):\n%s", diff)
	}
}
