package pulsar

import (
	"encoding/binary"
	"slices"
	"testing"
)

func sized(b Body) []byte { return append(binary.BigEndian.AppendUint32(nil, uint32(len(b))), b...) }

func FuzzUnpack(f *testing.F) {
	for codec := range uint64(codecSnappy + 2) {
		for _, size := range []uint64{1, 2, 1 << 63} {
			f.Add(slices.Concat(sized(Body(nil).Number(8, codec).Number(9, size).Number(11, 1)), sized(Body(nil).Number(3, size)), []byte("a")))
		}
	}
	f.Fuzz(func(t *testing.T, payload []byte) {
		total := 0
		for _, m := range Unpack(payload) {
			total += len(m.Body)
		}
		if total > max(len(payload), maxUnpacked) {
			t.Errorf("%d bytes became %d bytes", len(payload), total)
		}
	})
}
