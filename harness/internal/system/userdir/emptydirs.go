package userdir

import "path"

// EmptyDirs returns the directories that contain nothing, not even an omitted file.
func (c Copy) EmptyDirs() (names []string) {
	isParent := map[string]bool{}
	for _, f := range c.Files {
		isParent[path.Dir(f.Name)] = true
	}
	for _, o := range c.Omitted {
		isParent[path.Dir(o.Name)] = true
	}

	for _, f := range c.Files {
		if f.Mode.IsDir() && f.Link == "" && !isParent[f.Name] {
			names = append(names, f.Name)
		}
	}
	return names
}
