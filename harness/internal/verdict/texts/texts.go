package texts

import (
	"reflect"
	"slices"
	"strings"
)

// StringEdit returns the replacement of a string.
type StringEdit func(string) string

// EditChooser returns the edit for the strings in a value, or nil to leave the whole value as it is. field is TYPE.FIELD if the
// value is a field of a struct, and otherwise "". outer is the edit of the value that contains it.
type EditChooser func(typ reflect.Type, field string, outer StringEdit) StringEdit

// EditStrings edits the strings in a value. It replaces lists, maps and pointers by copies, because earlier copies of the evidence
// share them.
func EditStrings(v reflect.Value, field string, outer StringEdit, choose EditChooser) {
	edit := choose(v.Type(), field, outer)
	if edit == nil || v.IsZero() {
		return
	}

	editedCopyOf := func(original reflect.Value) reflect.Value {
		copied := reflect.New(original.Type()).Elem()
		copied.Set(original)
		EditStrings(copied, "", edit, choose)
		return copied
	}

	switch v.Kind() {
	case reflect.String:
		v.SetString(edit(v.String()))
	case reflect.Struct:
		for member, value := range v.Fields() {
			if member.IsExported() {
				EditStrings(value, v.Type().Name()+"."+member.Name, edit, choose)
			}
		}
	case reflect.Pointer:
		v.Set(editedCopyOf(v.Elem()).Addr())
	case reflect.Slice:
		list := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(list, v)
		for i := range list.Len() {
			EditStrings(list.Index(i), "", edit, choose)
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

// reportKeys are the report fields that must not be masked, because firedrill generates them and uses them as lookup keys when
// rendering.
var reportKeys = strings.Fields(`Report.Drill Report.Scenario Report.Runtime Report.EtcdVersion Report.Firedrill Report.Moments Finding.Check
	PlanPart.Kind PlanFact.Name PlanWarning.Kind PlanFlag.Name`)

// Masked returns a copy of a report or of a text, with each string masked. It changes no enumeration.
func Masked[T any](value T, mask func(string) string) T {
	EditStrings(reflect.ValueOf(&value).Elem(), "", mask, func(typ reflect.Type, field string, outer StringEdit) StringEdit {
		isEnumeration := typ.Kind() == reflect.String && typ != reflect.TypeFor[string]()
		if isEnumeration || slices.Contains(reportKeys, field) {
			return nil
		}
		return outer
	})
	return value
}
