package stacks

import (
	"debug/elf"
	"debug/gosym"
	"encoding/binary"
	"go/version"
	"sort"

	"github.com/mqlab/mqlab/observe/moment"
)

// goTable turns addresses into lines. It adds the inlined calls, which debug/gosym ignores.
type goTable struct {
	*process
	lines    *gosym.Table
	module   []uint64 // runtime.moduledata
	funcData uint64
}

// The words of runtime.moduledata. The length of a slice follows its address.
const (
	moduleHeader    = 0
	moduleNames     = 1
	moduleValues    = 10
	moduleFunctions = 13
	moduleIndex     = 16
	moduleText      = 22
	moduleGlobals   = 28
)

// moduleFuncData returns the word that has moved between versions of the language.
func moduleFuncData(language string) int {
	if version.Compare(language, "go1.27") < 0 {
		return 40
	}
	return 43
}

// findGoTable searches the data for runtime.moduledata, because an external linker merges the table's own section.
func findGoTable(p *process, file *elf.File, shift uint64, language string) *goTable {
	const magic, longestHeader = 0xfffffff1, 128
	for _, section := range file.Sections {
		if section.Name != ".go.module" && section.Name != ".noptrdata" {
			continue
		}
		for m := p.words(shift+section.Addr, section.Size/8); len(m) > moduleFuncData(language); m = m[1:] {
			start, end := m[moduleHeader], m[moduleFunctions]+m[moduleFunctions+1]
			if m[moduleNames] <= start || m[moduleNames] > start+longestHeader || p.uint32(start) != magic {
				continue
			}
			if lines, err := gosym.NewTable(nil, gosym.NewLineTable(p.bytes(start, end-start), m[moduleText])); err == nil {
				return &goTable{process: p, lines: lines, module: m, funcData: m[moduleFuncData(language)]}
			}
		}
	}
	return nil
}

func (t *goTable) globals() (start, end uint64) {
	return t.module[moduleGlobals], t.module[moduleGlobals+1]
}

func (t *goTable) fileOf(function string) (file string) {
	if f := t.lines.LookupFunc(function); f != nil {
		file, _, _ = t.lines.PCToLine(f.Entry)
	}
	return file
}

// frames returns the line at an address, and then the lines of the calls that were inlined there.
func (t *goTable) frames(address uint64) (frames []moment.Frame) {
	for len(frames) < deepest {
		file, line, function := t.lines.PCToLine(address)
		if function == nil {
			break
		}
		frames = append(frames, moment.Frame{File: file, Line: line})
		address = t.inlinedCall(function.Entry, address)
	}
	return frames
}

// inlinedCall returns an address with the line of the call that was inlined at an address, or 0.
func (t *goTable) inlinedCall(entry, address uint64) uint64 {
	const (
		quantumAt          = 6      // in runtime.pcHeader
		countAt, tablesAt  = 28, 44 // in runtime._func; the offsets of its data follow those of its tables
		inlineTable, tree  = 2, 3   // PCDATA_InlTreeIndex and FUNCDATA_InlTree
		nodeSize, parentAt = 16, 8  // of runtime.inlinedCall
		longestTable       = 64 << 10
	)
	function := t.function(entry)
	count, table := t.uint32(function+countAt), t.uint32(function+tablesAt+4*inlineTable)
	if count <= inlineTable || table == 0 {
		return 0
	}
	quantum := max(1, uint64(t.bytes(t.module[moduleHeader]+quantumAt, 1)[0]))
	node := valueAt(t.bytes(t.module[moduleValues]+table, longestTable), (address-entry)/quantum)
	if node < 0 {
		return 0
	}
	nodes := t.funcData + t.uint32(function+tablesAt+4*(count+tree))
	return entry + t.uint32(nodes+nodeSize*uint64(node)+parentAt)
}

// function returns the address of the runtime._func for an entry point.
func (t *goTable) function(entry uint64) uint64 {
	row := func(i int) uint64 { return t.module[moduleIndex] + 8*uint64(i) }
	i := sort.Search(int(t.module[moduleIndex+1]), func(i int) bool { return t.module[moduleText]+t.uint32(row(i)) >= entry })
	return t.module[moduleFunctions] + t.uint32(row(i)+4)
}

// valueAt reads a table of pairs: the change of a value, and for how many instructions the value holds.
// The result is -1 beyond the table.
func valueAt(table []byte, instruction uint64) int64 {
	for value, end := int64(-1), uint64(0); ; {
		change, n := binary.Varint(table)
		if n <= 0 || change == 0 && end > 0 {
			return -1
		}
		length, m := binary.Uvarint(table[n:])
		if m <= 0 {
			return -1
		}
		value, end, table = value+change, end+length, table[n+m:]
		if instruction < end {
			return value
		}
	}
}
