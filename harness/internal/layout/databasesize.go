package layout

import (
	"strings"

	"github.com/dustin/go-humanize"
)

// maxDatabaseBytes is the largest size that a sweep accepts.
const maxDatabaseBytes = 1 << 40

// databaseBytes parses the value of database-size. It returns 0 if the value is empty or invalid.
func databaseBytes(text string) int64 {
	bytes, err := humanize.ParseBytes(text)
	if err != nil || bytes > maxDatabaseBytes || strings.Contains(text, ",") { // ParseBytes reads 1,5GiB as 15 GiB
		return 0
	}
	return int64(bytes)
}

func isDatabaseSize(text string) bool { return text == "" || databaseBytes(text) > 0 }
