// Command snapshot writes a synthetic snapshot for scenarios/testdata/large/measure.sh.
package main

import (
	"context"
	"flag"
	"log"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

func main() {
	mebibytes := flag.Int64("mib", 64, "size of the database")
	valueSize := flag.Int("value-size", 512, "bytes per value")
	path := flag.String("out", "snapshot.db", "file to write")
	flag.Parse()

	ctx := context.Background()
	keys, err := dataset.KeysFor(ctx, filepath.Dir(*path), *mebibytes<<20, *valueSize)
	if err != nil {
		log.Fatal(err)
	}
	if _, err := dataset.Write(ctx, *path, dataset.Spec{Keys: keys, ValueSize: *valueSize}); err != nil {
		log.Fatal(err)
	}
}
