package render

import (
	"errors"
	"reflect"

	"github.com/etcd-firedrill/firedrill/harness"
)

// legible returns a deep copy of shown in which every string is printable. Any field of a report can contain untrusted text,
// such as names, commands, keys or errors, so every rendering function calls legible first.
func legible[T any](shown T) T {
	makeLegible(reflect.ValueOf(&shown).Elem())
	return shown
}

// makeLegible changes v in place. It copies pointers, slices and maps, because the caller still owns them.
func makeLegible(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(harness.Printable(v.String()))
	case reflect.Struct:
		for _, field := range v.Fields() {
			if field.CanSet() {
				makeLegible(field)
			}
		}
	case reflect.Pointer:
		if !v.IsNil() {
			v.Set(copied(v.Elem()).Addr())
		}
	case reflect.Slice:
		if !v.IsNil() {
			all := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
			reflect.Copy(all, v)
			for i := range all.Len() {
				makeLegible(all.Index(i))
			}
			v.Set(all)
		}
	case reflect.Map:
		if !v.IsNil() {
			all := reflect.MakeMapWithSize(v.Type(), v.Len())
			for key, value := range v.Seq2() {
				all.SetMapIndex(copied(key), copied(value))
			}
			v.Set(all)
		}
	case reflect.Interface:
		if err, ok := v.Interface().(error); ok {
			v.Set(reflect.ValueOf(errors.New(harness.Printable(err.Error()))))
		}
	}
}

// copied returns a legible copy of v.
func copied(v reflect.Value) reflect.Value {
	is := reflect.New(v.Type()).Elem()
	is.Set(v)
	makeLegible(is)
	return is
}
