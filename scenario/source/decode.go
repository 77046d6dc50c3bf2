package source

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate"
)

// Decode reads a single-document file into a struct, using the json tags. The error joins a
// *FileError for each unknown key, duplicate key, missing value and wrong type.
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

// reader is a type with custom decoding. read returns an error message, or "".
type reader interface{ read(n Node) (wrong string) }

// fill puts a node's value into v.
func (d *decoder) fill(n Node, v reflect.Value) {
	if r, ok := v.Addr().Interface().(reader); ok {
		if wrong := r.read(n); wrong != "" {
			d.At(n.Place, "%s", wrong)
		}
		return
	}
	if want := d.assign(n, v); want != "" {
		d.At(n.Place, "expected %s, not %s", want, Printable(n.What(), '?'))
	}
}

// assign stores n in v. If the node has the wrong kind, assign returns the expected kind.
func (d *decoder) assign(n Node, v reflect.Value) (want string) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		d.fill(n, v.Elem())
	case reflect.Struct:
		if n.Kind != Map {
			return "a mapping with " + strings.Join(keysOf(v.Type()), ", ")
		}
		for _, e := range n.Entries {
			d.field(e, v)
		}
	case reflect.Slice:
		if n.Kind != List {
			return "a list"
		}
		v.Set(reflect.MakeSlice(v.Type(), len(n.Items), len(n.Items)))
		for i, item := range n.Items {
			d.fill(item, v.Index(i))
		}
	default:
		return d.assignScalar(n, v)
	}
	return ""
}

func (d *decoder) assignScalar(n Node, v reflect.Value) (want string) {
	switch v.Kind() {
	case reflect.String:
		if !n.Scalar() {
			return "a string"
		}
		v.SetString(n.Text)
		if cp, ok := v.Addr().Interface().(*gate.Checkpoint); ok {
			*cp = d.checkpoint(n)
		}
	case reflect.Bool:
		if n.Kind != Bool {
			return "true or false"
		}
		v.SetBool(n.Text == "true")
	case reflect.Int, reflect.Int64:
		if !n.Whole || v.OverflowInt(n.Number) {
			return "a whole number"
		}
		v.SetInt(n.Number)
	default:
		panic(fmt.Sprintf("labs: cannot decode into %s", v.Type())) // a programming error
	}
	return ""
}

// checkpoint parses a checkpoint name or alias.
func (d *decoder) checkpoint(n Node) gate.Checkpoint {
	cp, err := gate.ParseCheckpoint(n.Text)
	if err != nil {
		var names []string
		for _, known := range gate.Checkpoints() {
			names = append(names, string(known))
		}
		d.At(n.Place, "%v%s", err, Nearest(n.Text, names))
	}
	return cp
}

// field stores an entry in the matching struct field. An entry without a value is rejected,
// because an empty fault would silently never strike.
func (d *decoder) field(e Entry, v reflect.Value) {
	f, settings := fieldOf(v, e.Key), v.FieldByName("Settings")
	driverKey := !f.IsValid() && settings.IsValid() // Lab.Check validates these keys
	switch {
	case driverKey && e.Value.Scalar():
		if settings.IsNil() {
			settings.Set(reflect.MakeMap(settings.Type()))
		}
		settings.SetMapIndex(reflect.ValueOf(e.Key), reflect.ValueOf(e.Value.Text))
	case driverKey && e.Value.Kind != Null:
		d.At(e.Place, "%s must be a single value, not %s", Printable(e.Key, '?'), e.Value.What())
	case !f.IsValid() && !settings.IsValid():
		d.Unknown(e, keysOf(v.Type()))
	case e.Value.Kind == Null:
		d.At(e.Place, "%s has no value: add a value or remove the key", e.Key)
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

// Find returns the node at a path like $.steps[2].halt.at, or its nearest existing ancestor.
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
