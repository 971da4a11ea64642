//go:build linux

package apt

import (
	"archive/tar"
	"context"
	"errors"
	"io"
	"path"
	"slices"
	"strings"
)

// mergedDirs are links into /usr since Debian 12, although its packages still have files in them.
var mergedDirs = []string{"bin", "sbin", "lib", "lib64"}

// Unpack adds the files of packages to an archive of a root file system. It runs none of their scripts.
func Unpack(ctx context.Context, out *tar.Writer, packages []string) error {
	written := map[string]bool{".": true} // an engine refuses a layer that has a path twice
	for _, file := range packages {
		content, err := run(ctx, nil, "dpkg-deb", "--fsys-tarfile", file)
		if err != nil {
			return err
		}
		if err := copyMerged(out, tar.NewReader(strings.NewReader(content)), written); err != nil {
			return err
		}
	}
	return nil
}

func copyMerged(out *tar.Writer, in *tar.Reader, written map[string]bool) error {
	for {
		header, err := in.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		name := path.Clean(header.Name)
		if slices.Contains(mergedDirs, name) && !written[name] {
			written[name] = true
			if err := out.WriteHeader(&tar.Header{Typeflag: tar.TypeSymlink, Name: name, Linkname: merged(name), Mode: 0o777}); err != nil {
				return err
			}
		}
		header.Name = merged(name)
		if written[header.Name] {
			continue
		}
		written[header.Name] = true
		if header.Typeflag == tar.TypeLink {
			header.Linkname = merged(path.Clean(header.Linkname))
		}
		if err := out.WriteHeader(header); err != nil {
			return err
		}
		if _, err := io.Copy(out, in); err != nil {
			return err
		}
	}
}

func merged(name string) string {
	if top, _, _ := strings.Cut(name, "/"); slices.Contains(mergedDirs, top) {
		return "usr/" + name
	}
	return name
}
