package manifest

import (
	"bytes"
	"reflect"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// lacksFields reports whether a message has lost fields by being decoded and encoded again. Kubernetes' types drop unknown fields
// silently. The sizes do not show that, because the types also add empty fields. The field with the number ignored does not count.
func lacksFields(known, stored []byte, ignored protowire.Number) bool {
	if bytes.Equal(known, stored) {
		return false
	}
	kept := fieldsOf(known)
	for number, values := range fieldsOf(stored) {
		if number == ignored {
			continue
		}
		for i, value := range values {
			if i < len(kept[number]) {
				if lacksFields(kept[number][i].content, value.content, 0) {
					return true
				}
			} else if value.isNumber || len(value.content) > 0 { // an empty string is the same as none
				return true
			}
		}
	}
	return false
}

type field struct {
	isNumber bool
	content  []byte // of a string or a message
}

// fieldsOf returns nil if the bytes are not a message.
func fieldsOf(message []byte) map[protowire.Number][]field {
	fields := map[protowire.Number][]field{}
	for len(message) > 0 {
		number, kind, size := protowire.ConsumeField(message)
		if size < 0 {
			return nil
		}
		f := field{isNumber: kind != protowire.BytesType}
		if !f.isNumber {
			_, _, tag := protowire.ConsumeTag(message)
			f.content, _ = protowire.ConsumeBytes(message[tag:])
		}
		fields[number] = append(fields[number], f)
		message = message[size:]
	}
	return fields
}

// statusField returns the number of a type's status, from a tag such as "bytes,3,opt,name=status", or 0.
func statusField(typed message) protowire.Number {
	status, _ := reflect.TypeOf(typed).Elem().FieldByName("Status")
	_, rest, _ := strings.Cut(status.Tag.Get("protobuf"), ",")
	digits, _, _ := strings.Cut(rest, ",")
	number, _ := strconv.ParseInt(digits, 10, 32)
	return protowire.Number(number)
}
