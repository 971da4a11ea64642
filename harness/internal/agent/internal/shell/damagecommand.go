//go:build linux

package shell

import (
	"context"
	"errors"
	"os"
	"strconv"
)

// damageFile implements firedrill-damage, which faults use to corrupt a file, because a host may not have dd or truncate:
//
//	firedrill-damage flip FILE OFFSET       flips the lowest bit of a byte
//	firedrill-damage truncate FILE OFFSET   removes that byte and all behind it
func damageFile(_ context.Context, c call) error {
	if len(c.args) != 3 || (c.args[0] != "flip" && c.args[0] != "truncate") {
		return usageError("firedrill-damage flip|truncate FILE OFFSET")
	}
	offset, err := strconv.ParseInt(c.args[2], 10, 64)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(c.path(c.args[1]), os.O_RDWR, 0)
	if err != nil {
		return err
	}
	var b [1]byte
	if c.args[0] == "truncate" {
		err = file.Truncate(offset)
	} else if _, err = file.ReadAt(b[:], offset); err == nil {
		_, err = file.WriteAt([]byte{b[0] ^ 1}, offset)
	}
	return errors.Join(err, file.Sync(), file.Close())
}
