package imagearchive

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"runtime"
)

// Image is an image of one layer, for Linux on this machine's architecture. New makes one.
type Image struct {
	Tag    string
	Config []byte // JSON; its hash is the image's ID

	layerSize  int64
	writeLayer func(io.Writer) error
}

// New returns an image. settings is the "config" object of the OCI's image specification, with keys such as Entrypoint.
// writeLayer writes a tar archive of the image's files. It must write the same bytes each time, because New and Write
// both call it, so that no layer is kept in memory.
func New(tag string, settings map[string]any, writeLayer func(io.Writer) error) (Image, error) {
	digest := sha256.New()
	var size counter
	if err := writeLayer(io.MultiWriter(digest, &size)); err != nil {
		return Image{}, err
	}
	config, err := json.Marshal(map[string]any{
		"architecture": runtime.GOARCH,
		"os":           "linux",
		"config":       settings,
		"rootfs":       map[string]any{"type": "layers", "diff_ids": []string{fmt.Sprintf("sha256:%x", digest.Sum(nil))}},
		"history":      []map[string]string{{"created_by": "firedrill"}},
	})
	return Image{Tag: tag, Config: config, layerSize: int64(size), writeLayer: writeLayer}, err
}

// counter counts the bytes that are written to it.
type counter int64

func (c *counter) Write(p []byte) (int, error) {
	*c += counter(len(p))
	return len(p), nil
}

// Write writes one archive with the images.
func Write(w io.Writer, images ...Image) error {
	out := tar.NewWriter(w)
	var entries []map[string]any
	for n, image := range images {
		configName := fmt.Sprint(n, ".json")
		layerName := fmt.Sprint(n, ".tar")
		if err := addFile(out, configName, image.Config); err != nil {
			return err
		}
		if err := out.WriteHeader(header(layerName, image.layerSize)); err != nil {
			return err
		}
		if err := image.writeLayer(out); err != nil {
			return err
		}
		entries = append(entries, map[string]any{"Config": configName, "RepoTags": []string{image.Tag}, "Layers": []string{layerName}})
	}
	manifest, err := json.Marshal(entries)
	if err != nil {
		return err
	}
	if err := addFile(out, "manifest.json", manifest); err != nil {
		return err
	}
	return out.Close()
}

func addFile(out *tar.Writer, name string, content []byte) error {
	if err := out.WriteHeader(header(name, int64(len(content)))); err != nil {
		return err
	}
	_, err := out.Write(content)
	return err
}

func header(name string, size int64) *tar.Header {
	return &tar.Header{Typeflag: tar.TypeReg, Name: name, Mode: 0o644, Size: size}
}
