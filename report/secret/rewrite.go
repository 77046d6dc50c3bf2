package secret

import "reflect"

// Rewrite changes every exported string that a pointer leads to, so that a new field of a report
// cannot be forgotten. Named string types stay, and so do all maps but counts. Rewrite copies
// the slices, maps and pointers on its way, so a shallow copy of a value protects the original.
func Rewrite(pointer any, change func(string) string) {
	rewrite(reflect.ValueOf(pointer).Elem(), change)
}

func rewrite(v reflect.Value, change func(string) string) {
	if v.Kind() == reflect.Struct { // an embedded struct can be unexported and have exported fields
		for i := range v.NumField() {
			rewrite(v.Field(i), change)
		}
	}
	if !v.CanSet() || v.IsZero() {
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(rewritten(v.Elem(), change).Addr())
	case reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		fallthrough
	case reflect.Array:
		for i := range v.Len() {
			rewrite(v.Index(i), change)
		}
	case reflect.Map:
		rewriteKeys(v, change)
	case reflect.String:
		if v.Type() == reflect.TypeFor[string]() {
			v.SetString(change(v.String()))
		}
	}
}

// rewritten returns a changed copy of a value.
func rewritten(v reflect.Value, change func(string) string) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	rewrite(c, change)
	return c
}

// rewriteKeys changes the keys of a map of counts.
func rewriteKeys(v reflect.Value, change func(string) string) {
	if v.Type().Elem().Kind() != reflect.Int {
		return
	}
	c := reflect.MakeMap(v.Type())
	for key, count := range v.Seq2() {
		c.SetMapIndex(rewritten(key, change), count)
	}
	v.Set(c)
}
