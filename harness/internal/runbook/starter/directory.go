package starter

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// directory has the user's starter runbooks in one directory, by their forms.
type directory struct {
	path string

	short         []userFile // these load the library. One that does not exist is to be written.
	selfContained []userFile
	older         []userFile // these predate the library
}

// findDirectories returns the starter runbooks among some files and in some directories. With a script that loads a library come
// all others that load it. No other neighbour does, because it may be for another cluster.
func findDirectories(paths []string) ([]*directory, error) {
	var found []*directory
	for _, path := range paths {
		scripts, err := readScripts(path)
		if err != nil {
			return nil, err
		}
		for _, f := range scripts {
			dir := filepath.Dir(f.path)
			at := slices.IndexFunc(found, func(d *directory) bool { return isSameFile(d.path, dir) })
			if at < 0 {
				at = len(found)
				found = append(found, &directory{path: dir})
			}
			if err := found[at].add(f); err != nil {
				return nil, err
			}
		}
	}
	return slices.DeleteFunc(found, func(d *directory) bool { return len(d.scripts()) == 0 }), nil
}

// readScripts reads a file, or the scripts in a directory.
func readScripts(path string) (scripts []userFile, err error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		f, err := readUserFile(path)
		return []userFile{f}, err
	}

	entries, err := os.ReadDir(path)
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) != ".sh" || entry.IsDir() {
			continue
		}
		f, err := readUserFile(filepath.Join(path, entry.Name()))
		if err != nil {
			return nil, err
		}
		scripts = append(scripts, f)
	}
	return scripts, err
}

func isSameFile(a, b string) bool {
	first, err := os.Stat(a)
	if err != nil {
		return false
	}
	second, err := os.Stat(b)
	return err == nil && os.SameFile(first, second)
}

func (d *directory) scripts() []userFile { return slices.Concat(d.short, d.selfContained, d.older) }

func (d *directory) has(f userFile) bool {
	return slices.ContainsFunc(d.scripts(), func(other userFile) bool { return filepath.Base(other.path) == filepath.Base(f.path) })
}

func (d *directory) add(f userFile) error {
	name := filepath.Base(f.path)
	switch {
	case d.has(f):
	case f.isStarter() && f.stamp.predatesLibrary():
		d.older = append(d.older, f)
	case f.isStarter() && !f.loadsLibrary():
		d.selfContained = append(d.selfContained, f)
	case f.isStarter():
		d.short = append(d.short, f)
		return d.addShortScripts()
	case !d.hasLibrary():
	case slices.Contains(scriptFiles, name) && (!f.exists || f.loadsLibrary()): // the user has deleted the script, or its stamp
		f.stamp.name = name
		d.short = append(d.short, f)
		return d.addShortScripts()
	default: // the user's own runbook may call them
		return d.addShortScripts()
	}
	return nil
}

func (d *directory) addByName(name string) error {
	f, err := d.read(name)
	if err != nil {
		return err
	}
	return d.add(f)
}

func (d *directory) addShortScripts() error {
	scripts, err := readScripts(d.path)
	for _, f := range scripts {
		if f.isStarter() && f.loadsLibrary() && isSameFile(filepath.Dir(f.path), d.path) && !d.has(f) {
			d.short = append(d.short, f)
		}
	}
	return err
}

func (d *directory) read(name string) (userFile, error) {
	return readUserFile(filepath.Join(d.path, name))
}

func (d *directory) hasLibrary() bool {
	loader, err := d.read(loaderFile)
	return err == nil && loader.stamp.name == loaderFile
}

// usesLibrary reports whether the directory has the library after an update. Several older scripts get one, unless a file of
// the user's is in its way.
func (d *directory) usesLibrary(library map[string]string) bool {
	isTaken := func(name string) bool { return !isAbsent(filepath.Join(d.path, name)) }
	isFree := !isTaken(factsFile) && !slices.ContainsFunc(slices.Collect(maps.Keys(library)), isTaken)
	return len(d.short) > 0 || (len(d.older) > 1 && isFree)
}
