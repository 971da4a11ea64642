package dockerconfig

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/yamlfile"
)

// The names that Compose looks for without --file, in its order.
var (
	ComposeFiles  = []string{"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"}
	overrideFiles = []string{"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"}
)

// project holds the state of a Compose project while its files are read.
type project struct {
	Caller
	name, dir string
	env       variables // for interpolation
	expansion expansion
	documents []document
}

// document is an interpolated Compose file.
type document struct {
	file string
	dir  string // the base directory for its relative paths
	top  *yaml.Node
}

// Services returns all services of the project that a Compose command selects.
func (by Caller) Services(call shellscan.EngineCall) (services []Container, err error) {
	p := project{Caller: by, expansion: expansion{unset: map[string]bool{}}}
	if err := p.load(call.Global); err != nil {
		return nil, err
	}
	active := append(call.Global.Values("--profile"), strings.Split(p.env.get("COMPOSE_PROFILES"), ",")...)
	for _, d := range p.documents {
		for key := range pairs(child(d.top, "services")) {
			if slices.ContainsFunc(services, func(c Container) bool { return c.Service == key.Value }) {
				continue
			}
			s := service{Project: p.name, Service: key.Value, File: d.file, Line: key.Line, project: &p}
			if err := s.read(); err != nil {
				return nil, err
			}
			s.Idle = len(s.profiles) > 0 && !slices.ContainsFunc(s.profiles, func(name string) bool { return slices.Contains(active, name) })
			if len(call.Operands) > 0 {
				s.Idle = !slices.Contains(call.Operands, s.Service)
			}
			services = append(services, s.Container)
		}
	}
	unset := slices.Sorted(maps.Keys(p.expansion.unset))
	for i, s := range services {
		services[i].Unset = unset
		if !s.Idle && !call.Options.Has("--no-deps") {
			startDependencies(s, services)
		}
	}
	return services, nil
}

// startDependencies clears Idle in all direct and indirect dependencies of a service.
func startDependencies(of Container, services []Container) {
	for i := range services {
		if s := &services[i]; s.Idle && slices.Contains(of.DependsOn, s.Service) {
			s.Idle = false
			startDependencies(*s, services)
		}
	}
}

// load reads the project's variables and files, and finds its name.
func (p *project) load(flags shellscan.Options) error {
	files := flags.Values("-f", "--file")
	givenDir := flags.Value("--project-directory")
	p.dir = absolute(p.Dir, givenDir)
	if givenDir == "" && len(files) > 0 {
		p.dir = path.Dir(absolute(p.Dir, files[0]))
	}
	if err := p.loadVariables(flags.Values("--env-file")); err != nil {
		return err
	}
	if len(files) == 0 {
		files = p.defaultFiles()
	}
	p.dir = absolute(p.Dir, cmp.Or(givenDir, path.Dir(files[0])))
	if err := p.readDocuments(files); err != nil {
		return err
	}
	name := cmp.Or(flags.Value("-p", "--project-name"), p.env.get(nameVariable), p.last("name").Value, path.Base(p.dir))
	p.name = projectName(name)

	// The files can both define the project name and interpolate it, so read them again now that it is known.
	p.env = append(p.env, nameVariable+"="+p.name)
	delete(p.expansion.unset, nameVariable)
	return p.readDocuments(files)
}

const nameVariable = "COMPOSE_PROJECT_NAME"

func (p *project) readDocuments(files []string) error {
	p.documents = nil
	for _, file := range files {
		d, err := p.readDocument(absolute(p.Dir, file), p.dir)
		if err != nil {
			return err
		}
		p.documents = append(p.documents, d)
	}
	return nil
}

// projectName returns a name in lower case, without the characters that Compose drops.
func projectName(name string) string {
	return strings.Map(func(r rune) rune {
		if (r >= 'a' && r <= 'z') || (r >= '0' && r <= '9') || r == '-' || r == '_' {
			return r
		}
		return -1
	}, strings.ToLower(name))
}

// loadVariables reads the given files, or else .env. The caller's variables override them.
func (p *project) loadVariables(files []string) error {
	if len(files) == 0 {
		files = p.firstOf(".env")
	}
	for _, file := range files {
		read, err := p.readEnvFile(absolute(p.Dir, file), slices.Concat(p.env, p.Env))
		if err != nil {
			return err
		}
		p.env = append(p.env, read...)
	}
	p.env = append(p.env, p.Env...)
	return nil
}

// defaultFiles returns the files that Compose reads without --file. The first may be missing.
func (p *project) defaultFiles() []string {
	if listed := p.env.get("COMPOSE_FILE"); listed != "" {
		return strings.Split(listed, ":")
	}
	if found := p.firstOf(ComposeFiles...); found != nil {
		return append(found, p.firstOf(overrideFiles...)...)
	}
	return []string{path.Join(p.dir, "docker-compose.yml")}
}

// firstOf returns the first of these files that the project's directory has, or nil.
func (p *project) firstOf(names ...string) []string {
	for _, name := range names {
		if file := path.Join(p.dir, name); p.Exists(file) {
			return []string{file}
		}
	}
	return nil
}

func (p *project) readDocument(file, dir string) (document, error) {
	text, err := p.ReadFile(file)
	if err != nil {
		return document{}, err
	}
	top, err := yamlfile.Read(strings.NewReader(text))
	if err != nil {
		return document{}, &Error{File: file, Err: err}
	}
	top, err = p.interpolated(file, cmp.Or(top, &yaml.Node{}))
	return document{file: file, dir: dir, top: top}, err
}

// interpolated returns a copy of n with its variables expanded. It does not modify n, because YAML aliases share nodes.
func (p *project) interpolated(file string, n *yaml.Node) (_ *yaml.Node, err error) {
	out := *n
	if out.Value, err = p.expansion.interpolate(n.Value, p.env); err != nil {
		return nil, &Error{File: file, Line: n.Line, Err: err}
	}
	out.Content = make([]*yaml.Node, len(n.Content))
	for i, inner := range n.Content {
		if out.Content[i], err = p.interpolated(file, inner); err != nil {
			return nil, err
		}
	}
	return &out, nil
}

// last returns the value below these keys in the last file that has it, or a zero node.
func (p *project) last(keys ...string) *yaml.Node {
	for _, d := range slices.Backward(p.documents) {
		if n := child(d.top, keys...); !n.IsZero() {
			return n
		}
	}
	return &yaml.Node{}
}

// volumeName returns Docker's name for a volume of the project.
func (p *project) volumeName(key string) (string, error) {
	if p.last("volumes", key).IsZero() {
		return "", fmt.Errorf("the volume %s is not declared under the top-level `volumes` key", key)
	}
	name, _ := p.nameOf("volumes", key)
	return name, nil
}

// nameOf returns Docker's name for one of the project's volumes or networks, and reports whether Compose expects it to exist.
func (p *project) nameOf(section, key string) (name string, isExternal bool) {
	external := p.last(section, key, "external")
	name = p.last(section, key, "name").Value
	if on, _ := yamlfile.Bool(external.Value); on || external.Kind == yaml.MappingNode {
		return cmp.Or(name, child(external, "name").Value, key), true
	}
	return cmp.Or(name, p.name+"_"+key), false
}

func (p *project) externalNetworks() (names []string) {
	for _, d := range p.documents {
		for key := range pairs(child(d.top, "networks")) {
			if name, isExternal := p.nameOf("networks", key.Value); isExternal && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// pairs returns the keys and values of a mapping. Other nodes have none.
func pairs(n *yaml.Node) iter.Seq2[*yaml.Node, *yaml.Node] {
	return func(yield func(key, value *yaml.Node) bool) {
		for pair := range slices.Chunk(n.Content, 2) {
			if n.Kind != yaml.MappingNode || !yield(pair[0], pair[1]) {
				return
			}
		}
	}
}

// child returns the value below these keys, or a zero node.
func child(n *yaml.Node, keys ...string) *yaml.Node {
	if len(keys) == 0 {
		return n
	}
	for key, value := range pairs(n) {
		if key.Value == keys[0] {
			return child(value, keys[1:]...)
		}
	}
	return &yaml.Node{}
}

// items returns the items of a sequence, or else the node itself unless it is null.
func items(n *yaml.Node) []*yaml.Node {
	if n.Kind == yaml.SequenceNode || isNull(n) {
		return n.Content
	}
	return []*yaml.Node{n}
}

func isNull(n *yaml.Node) bool { return n.ShortTag() == "!!null" || n.Tag == "!reset" }
