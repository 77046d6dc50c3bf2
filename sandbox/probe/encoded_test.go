package probe

import (
	"encoding/base64"
	"encoding/binary"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/scenario"
)

func TestFindEncoded(t *testing.T) {
	const number = "496833420"
	m := NewMatcher(&scenario.Scenario{Message: "{n}"})
	m.Add(number)
	forms := [][]byte{
		[]byte("job " + number),
		binary.BigEndian.AppendUint32([]byte{0xce}, 496833420),
		binary.LittleEndian.AppendUint32([]byte("J"), 496833420),
	}
	for _, text := range []string{`[["`, `["`, `?>~"`} {
		job := []byte(text + number + `"], {}]`)
		forms = append(forms, []byte(`"body": "`+base64.StdEncoding.EncodeToString(job)),
			[]byte(`\n`+base64.URLEncoding.EncodeToString(job)))
	}
	for _, data := range forms {
		if got := m.FindEncoded(data); !slices.Equal(got, []string{number}) {
			t.Errorf("%q has %q, want %s", data, got, number)
		}
	}
	if got := m.FindEncoded([]byte("1" + number + " " + base64.StdEncoding.EncodeToString([]byte(number+"7")))); got != nil {
		t.Errorf("longer numbers count as %q", got)
	}
}
