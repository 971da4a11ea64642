package record

import "reflect"

// stringEdit returns the replacement of a string.
type stringEdit func(string) string

// editChooser returns the edit for the strings in a value, or nil to leave the whole value as it is. field is TYPE.FIELD if the
// value is a field of a struct, and otherwise "". outer is the edit of the value that contains it.
type editChooser func(typ reflect.Type, field string, outer stringEdit) stringEdit

// editStrings edits the strings in a value. It replaces lists, maps and pointers by copies, because earlier copies of the evidence
// share them.
func editStrings(v reflect.Value, field string, outer stringEdit, choose editChooser) {
	edit := choose(v.Type(), field, outer)
	if edit == nil || v.IsZero() {
		return
	}

	editedCopyOf := func(original reflect.Value) reflect.Value {
		copied := reflect.New(original.Type()).Elem()
		copied.Set(original)
		editStrings(copied, "", edit, choose)
		return copied
	}

	switch v.Kind() {
	case reflect.String:
		v.SetString(edit(v.String()))
	case reflect.Struct:
		for member, value := range v.Fields() {
			if member.IsExported() {
				editStrings(value, v.Type().Name()+"."+member.Name, edit, choose)
			}
		}
	case reflect.Pointer:
		v.Set(editedCopyOf(v.Elem()).Addr())
	case reflect.Slice:
		list := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(list, v)
		for i := range list.Len() {
			editStrings(list.Index(i), "", edit, choose)
		}
		v.Set(list)
	case reflect.Map:
		entries := reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, value := range v.Seq2() {
			entries.SetMapIndex(editedCopyOf(key), editedCopyOf(value))
		}
		v.Set(entries)
	}
}
