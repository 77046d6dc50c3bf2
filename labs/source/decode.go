package source

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate"
)

// Decode reads a file's one document into a struct, by its json names. An
// unknown or doubled key, a key without a value, a value of another kind is a
// *FileError; all of them are joined.
func Decode(f File, into any) (Node, error) {
	n, err := f.Parse()
	if err != nil {
		return n, err
	}
	d := decoder{Mistakes{File: f}}
	d.fill(n, reflect.ValueOf(into).Elem())
	return n, d.Err()
}

type decoder struct{ Mistakes }

// reader is a type that reads itself; what is wrong comes back as the message.
type reader interface{ read(n Node) (wrong string) }

// fill puts a node's value into v.
func (d *decoder) fill(n Node, v reflect.Value) {
	if r, ok := v.Addr().Interface().(reader); ok {
		if wrong := r.read(n); wrong != "" {
			d.At(n.Place, "%s", wrong)
		}
		return
	}
	want := ""
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		d.fill(n, v.Elem())
	case reflect.Struct:
		if n.Kind != Map {
			want = "a mapping with " + strings.Join(keysOf(v.Type()), ", ")
			break
		}
		for _, e := range n.Entries {
			d.field(e, v)
		}
	case reflect.Slice:
		if n.Kind != List {
			want = "a list"
			break
		}
		v.Set(reflect.MakeSlice(v.Type(), len(n.Items), len(n.Items)))
		for i, item := range n.Items {
			d.fill(item, v.Index(i))
		}
	case reflect.String:
		if !n.Scalar() {
			want = "a text"
			break
		}
		v.SetString(n.Text)
		if cp, ok := v.Addr().Interface().(*gate.Checkpoint); ok { // it may be an alias
			var checkpoints []string
			for _, known := range gate.Checkpoints() {
				checkpoints = append(checkpoints, string(known))
			}
			var err error
			if *cp, err = gate.ParseCheckpoint(n.Text); err != nil {
				d.At(n.Place, "%v%s", err, Nearest(n.Text, checkpoints))
			}
		}
	case reflect.Bool:
		if n.Kind != Bool {
			want = "true or false"
			break
		}
		v.SetBool(n.Text == "true")
	case reflect.Int, reflect.Int64:
		if !n.Whole || v.OverflowInt(n.Number) {
			want = "a whole number"
			break
		}
		v.SetInt(n.Number)
	default:
		panic(fmt.Sprintf("labs: a scenario has no %s", v.Type())) // a mistake in the program
	}
	if want != "" {
		d.At(n.Place, "expected %s, not %s", want, Printable(n.What(), '?'))
	}
}

// field puts an entry into the field of its name. One without a value is
// refused: where a fault belongs, nothing would strike.
func (d *decoder) field(e Entry, v reflect.Value) {
	f, settings := fieldOf(v, e.Key), v.FieldByName("Settings")
	switch {
	case !f.IsValid() && settings.IsValid() && e.Value.Scalar(): // a product's own key, for the checker
		if settings.IsNil() {
			settings.Set(reflect.MakeMap(settings.Type()))
		}
		settings.SetMapIndex(reflect.ValueOf(e.Key), reflect.ValueOf(e.Value.Text))
	case !f.IsValid() && settings.IsValid() && e.Value.Kind != Null:
		d.At(e.Place, "%s is a single value, not %s", Printable(e.Key, '?'), e.Value.What())
	case !f.IsValid() && !settings.IsValid():
		d.Unknown(e, keysOf(v.Type()))
	case e.Value.Kind == Null:
		d.At(e.Place, "%s has no value: give it one, or take the key out", e.Key)
	default:
		d.fill(e.Value, f)
	}
}

// fieldOf finds the field with that json name, in embedded structs too.
func fieldOf(v reflect.Value, name string) reflect.Value {
	for i := range v.NumField() {
		switch f := v.Type().Field(i); {
		case f.Anonymous && f.Type.Kind() == reflect.Struct:
			if found := fieldOf(v.Field(i), name); found.IsValid() {
				return found
			}
		case jsonName(f) == name && name != "-":
			return v.Field(i)
		}
	}
	return reflect.Value{}
}

// keysOf lists the keys that a struct can have.
func keysOf(t reflect.Type) []string {
	var keys []string
	for i := range t.NumField() {
		f := t.Field(i)
		if f.Anonymous && f.Type.Kind() == reflect.Struct {
			keys = append(keys, keysOf(f.Type)...)
		} else if name := jsonName(f); name != "-" {
			keys = append(keys, name)
		}
	}
	return slices.Compact(keys)
}

func jsonName(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return name
}

// Find returns the node of a path such as $.steps[2].halt.at, or the nearest one
// above it that exists.
func (n Node) Find(path string) Node {
	path = strings.ReplaceAll(strings.TrimPrefix(path, "$"), "[", ".[")
	for part := range strings.SplitSeq(strings.TrimPrefix(path, "."), ".") {
		var i int
		next := n.Get(part)
		if _, err := fmt.Sscanf(part, "[%d]", &i); err == nil && i < len(n.Items) {
			next = &n.Items[i]
		}
		if next == nil {
			return n
		}
		n = *next
	}
	return n
}
