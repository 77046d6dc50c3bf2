package database

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestDumpLosesItsDefinersButNoData(t *testing.T) {
	const rows = "LOCK TABLES `notes` WRITE;\nINSERT INTO `notes` VALUES ('DEFINER=`a`@`b` of crm.leads');\nUNLOCK TABLES;\n"
	for _, owner := range []string{"`app`@`%`", "`a``b`@`localhost`", "`a_role`", "``", "``@``"} {
		file, clause := filepath.Join(t.TempDir(), "dump"), "DEFINER="+owner
		dump := rows + "CREATE " + clause + " PROCEDURE `pay`() DELETE FROM books.open;\n"
		if err := os.WriteFile(file, []byte(dump), 0o600); err != nil {
			t.Fatal(err)
		}
		needed, err := prepareDump(file, []string{"books", "crm"})
		if err != nil || !slices.Equal(needed, []string{"books"}) {
			t.Errorf("%s: the dump needs %q; %v", owner, needed, err)
		}
		got, err := os.ReadFile(file)
		if want := strings.Replace(dump, clause+" P", strings.Repeat(" ", len(clause))+" P", 1); err != nil || string(got) != want {
			t.Errorf("%s: the dump is %q; %v", owner, got, err)
		}
	}
}
