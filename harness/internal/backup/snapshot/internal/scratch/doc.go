// Package scratch makes files without a name, and writes to them without filling the disk.
package scratch
