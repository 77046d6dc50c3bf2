package run

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// numbers lets a run send new numbers, although all scripts have the same. A server of --reach cannot be restored, so it
// would take the messages of an earlier run for duplicates. The recording has the script's numbers again, and can be
// compared as usual.
type numbers struct {
	reserve func(count int64) (int64, error) // nil if the run sends the script's numbers
	sent    map[int64]int64                  // by the script's number
}

// of returns the number that stands for one of the script.
func (n *numbers) of(scripted int64) (int64, error) {
	if n.reserve == nil {
		return scripted, nil
	}
	if sent, known := n.sent[scripted]; known {
		return sent, nil
	}
	sent, err := n.reserve(1)
	if err == nil {
		n.sent[scripted] = sent
	}
	return sent, err
}

// known is of for a number that is in use already. It returns any other number as it is.
func (n *numbers) known(scripted string) string {
	number, _ := strconv.ParseInt(scripted, 10, 64) // 0 was not sent
	if sent, found := n.sent[number]; found {
		return fmt.Sprint(sent)
	}
	return scripted
}

// asScripted returns a copy of a recording that has the script's numbers in all its texts.
func (n *numbers) asScripted(r Recording) Recording {
	if len(n.sent) == 0 {
		return r
	}
	var pairs []string
	for scripted, sent := range n.sent {
		from, to := fmt.Sprint(sent), fmt.Sprint(scripted)
		fromUUID, toUUID := scenario.UUIDStart(from), scenario.UUIDStart(to)
		pairs = append(pairs, from, to, fromUUID, toUUID, strings.ToUpper(fromUUID), strings.ToUpper(toUUID))
	}
	return replaced(reflect.ValueOf(r), strings.NewReplacer(pairs...)).Interface().(Recording)
}

// replaced returns a deep copy of a value, with a replacement in each exported text. The original stays as it is, because
// a chain goes on using it.
func replaced(v reflect.Value, with *strings.Replacer) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	replaceIn(c, with)
	return c
}

func replaceIn(v reflect.Value, with *strings.Replacer) {
	switch kind := v.Kind(); {
	case kind == reflect.Struct: // an embedded struct can be unexported and have exported fields
		for i := range v.NumField() {
			replaceIn(v.Field(i), with)
		}
	case !v.CanSet(), v.IsZero():
	case kind == reflect.String:
		v.SetString(with.Replace(v.String()))
	case kind == reflect.Pointer:
		v.Set(replaced(v.Elem(), with).Addr())
	case kind == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		v.SetBytes([]byte(with.Replace(string(v.Bytes()))))
	case kind == reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		for i := range v.Len() {
			replaceIn(v.Index(i), with)
		}
	case kind == reflect.Map:
		c := reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, value := range v.Seq2() {
			c.SetMapIndex(replaced(key, with), replaced(value, with))
		}
		v.Set(c)
	}
}
