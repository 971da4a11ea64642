package backupfiles

import (
	"archive/tar"
	"compress/gzip"
	"encoding/pem"
	"errors"
	"strings"
	"testing"
	"testing/fstest"
)

func TestSearchKnowsWhatItCannotRead(t *testing.T) {
	asPEM := func(kind string) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: make([]byte, 600)}))
	}
	packed := func(text string) string {
		var file strings.Builder
		compressed := gzip.NewWriter(&file)
		archive := tar.NewWriter(compressed)
		if err := errors.Join(archive.AddFS(fstest.MapFS{"etc/file": {Data: []byte(text)}}), archive.Close(), compressed.Close()); err != nil {
			t.Fatal(err)
		}
		return file.String()
	}

	type result struct{ key, setting, unknown bool }
	for name, c := range map[string]struct {
		file string
		want result
	}{
		"a key":               {packed(packed(asPEM("PRIVATE KEY"))), result{key: true}},
		"settings":            {packed("ETCD_NAME=a\n"), result{setting: true}},
		"only a certificate":  {asPEM("CERTIFICATE"), result{}},
		"a key in a snapshot": {strings.Repeat("\x00", 16) + "\xed\xda\x0c\xed" + asPEM("PRIVATE KEY"), result{}},
		"encrypted":           {packed("Salted__\xff\xfe"), result{unknown: true}},
		"encrypted as text":   {asPEM("AGE ENCRYPTED FILE"), result{unknown: true}},
		"truncated":           {packed("text")[:40], result{unknown: true}},
	} {
		s := Search{Settings: []string{"ETCD_NAME"}}
		err := s.inFile(strings.NewReader(c.file), searchDepth)
		if got := (result{s.HasKey, s.HasSetting, err != nil}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
