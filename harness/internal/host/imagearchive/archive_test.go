package imagearchive_test

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/imagearchive"
)

// imageOf returns an image whose layer has the text that it points to at the time of writing.
func imageOf(t *testing.T, tag string, layer *string) imagearchive.Image {
	t.Helper()
	image, err := imagearchive.New(tag, nil, func(w io.Writer) error {
		_, err := io.WriteString(w, *layer)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return image
}

func TestTheManifestLeadsToEachLayerAndItsDigest(t *testing.T) {
	tags, layers := []string{"a:1", "b:1"}, []string{"one", "another"}
	var archive bytes.Buffer
	if err := imagearchive.Write(&archive, imageOf(t, tags[0], &layers[0]), imageOf(t, tags[1], &layers[1])); err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for in := tar.NewReader(&archive); ; {
		header, err := in.Next()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(in)
		if err != nil {
			t.Fatal(err)
		}
		files[header.Name] = string(content)
	}
	var manifest []struct {
		Config           string
		RepoTags, Layers []string
	}
	if err := json.Unmarshal([]byte(files["manifest.json"]), &manifest); err != nil || len(manifest) != len(tags) {
		t.Fatalf("got the manifest %q and %v, want two images", files["manifest.json"], err)
	}
	for i, image := range manifest {
		digest := fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(layers[i])))
		if layer, config := files[image.Layers[0]], files[image.Config]; image.RepoTags[0] != tags[i] || layer != layers[i] || !strings.Contains(config, digest) {
			t.Errorf("got %v with the layer %q and %s, want %s with %q and %s", image.RepoTags, layer, config, tags[i], layers[i], digest)
		}
	}
}

func TestALayerOfAnotherSizeIsAnError(t *testing.T) {
	for _, later := range []string{"on", "once"} {
		layer := "one"
		image := imageOf(t, "a:1", &layer)
		layer = later
		if err := imagearchive.Write(io.Discard, image); err == nil {
			t.Errorf("got no error for a layer that became %q", later)
		}
	}
}
