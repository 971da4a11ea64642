package calls

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// playbook follows the plays, roles and included files of a playbook. It skips those that are missing or malformed.
type playbook struct {
	reader    *reader
	variables variables
	seen      map[string]bool // files, by name
	skipped   tags
	tasks     []task
}

// scope is the context in which a task is defined.
type scope struct {
	dir    string // the directory of its file
	base   string // the directory of the role, or else of the play
	onHost bool
}

// task is a call of a module.
type task struct {
	scope      scope
	module     string
	node, args *yaml.Node
}

// OfPlaybook reads a playbook.
func OfPlaybook(start Start, c *layout.Cluster) Found {
	return cached(start, c, nil, (*reader).readPlaybook)
}

func (r *reader) readPlaybook() {
	p := &playbook{reader: r, variables: variables{}, seen: map[string]bool{}, skipped: skippedTags(r.start.Args)}
	p.plays(r.start.Name)
	for _, f := range r.start.Files.Files {
		if strings.Contains(f.Name, "group_vars/") || strings.Contains(f.Name, "host_vars/") {
			p.variablesIn(f.Name)
		}
	}
	p.variables.override(r.start.Args)
	for _, t := range p.tasks { // now all variables are known
		p.read(t)
	}
}

// load returns the content of the first of these files that exists, and its scope. It returns each file only once.
func (p *playbook) load(s scope, names ...string) (*yaml.Node, scope) {
	for _, name := range names {
		file := p.reader.open(name)
		s.dir = path.Dir(name)
		if file == nil {
			continue
		}
		var document yaml.Node
		if p.seen[name] || yaml.Unmarshal([]byte(file.Text), &document) != nil || len(document.Content) == 0 {
			break
		}
		p.seen[name] = true
		return document.Content[0], s
	}
	return &yaml.Node{}, s
}

func (p *playbook) variablesIn(names ...string) {
	content, _ := p.load(scope{}, names...)
	p.variables.define(content)
}

func (p *playbook) plays(name string) {
	plays, s := p.load(scope{base: path.Dir(name)}, name)
	for _, play := range plays.Content {
		if p.skipped.match(play) {
			continue
		}
		if imported := field(play, "import_playbook").Value; imported != "" {
			p.plays(path.Join(s.dir, imported))
		}
		s.onHost = !isLocal(field(play, "hosts").Value) && field(play, "connection").Value != "local"
		p.variables.define(field(play, "vars"))
		for _, file := range field(play, "vars_files").Content {
			p.variablesIn(path.Join(s.dir, file.Value))
		}
		p.list(s, field(play, "pre_tasks"))
		for _, role := range field(play, "roles").Content {
			p.role(s, role)
		}
		for _, key := range []string{"tasks", "post_tasks", "handlers"} {
			p.list(s, field(play, key))
		}
	}
}

func isLocal(host string) bool { return host == "localhost" || host == "127.0.0.1" }

// role follows an entry of roles or dependencies, or the arguments of include_role.
func (p *playbook) role(s scope, entry *yaml.Node) {
	s.base = p.roleDir(cmp.Or(argument(entry, "role"), argument(entry, "name"), entry.Value))
	if s.base == "" {
		return
	}
	names := func(dir, name string) []string {
		name = path.Join(s.base, dir, name)
		return []string{name + ".yml", name + ".yaml", name}
	}
	p.variables.define(field(entry, "vars"))
	// Each of these is a file or a directory.
	defaults := s.base + "/defaults/main"
	vars := s.base + "/vars/main"
	for _, f := range p.reader.start.Files.Files {
		if strings.HasPrefix(f.Name, defaults) || strings.HasPrefix(f.Name, vars) {
			p.variablesIn(f.Name)
		}
	}
	if p.skipped.match(entry) { // a skipped role's variables still apply
		return
	}
	meta, _ := p.load(s, names("meta", "main")...)
	for _, dependency := range field(meta, "dependencies").Content {
		p.role(s, dependency)
	}
	p.include(s, names("tasks", cmp.Or(argument(entry, "tasks_from"), "main"))...)
	p.include(s, names("handlers", "main")...)
}

// roleDir returns the directory of a role, or "". Any directory called roles may be in the roles_path.
func (p *playbook) roleDir(name string) (dir string) {
	name = path.Clean(name)
	for _, f := range p.reader.start.Files.Files {
		switch {
		case f.Name == "roles/"+name:
			return f.Name
		case f.Name == name, strings.HasSuffix(f.Name, "roles/"+name):
			dir = f.Name
		}
	}
	return dir
}

func (p *playbook) include(s scope, names ...string) {
	tasks, s := p.load(s, names...)
	p.list(s, tasks)
}

func (p *playbook) list(outer scope, tasks *yaml.Node) {
	for _, node := range tasks.Content {
		if p.skipped.match(node) {
			continue
		}
		s := outer
		if to := field(node, "delegate_to").Value; to != "" {
			s.onHost = !isLocal(to)
		}
		s.onHost = s.onHost && field(node, "connection").Value != "local"
		for key, value := range fields(node) {
			p.keyword(task{s, key, node, value})
		}
	}
}

// keyword follows one key of a task, which may be its module.
func (p *playbook) keyword(t task) {
	switch t.module {
	case "block", "rescue", "always":
		p.list(t.scope, t.args)
	case "vars", "set_fact":
		p.variables.define(t.args)
	case "include_role", "import_role":
		p.role(t.scope, t.args)
	case "include", "include_tasks", "import_tasks":
		file := cmp.Or(argument(t.args, "file"), t.args.Value)
		p.include(t.scope, path.Join(t.scope.dir, file), path.Join(t.scope.base, "tasks", file), path.Join(t.scope.base, file))
	case "action", "local_action":
		t.scope.onHost = t.scope.onHost && t.module == "action"
		args := *t.args
		t.module, args.Value, _ = strings.Cut(cmp.Or(args.Value, argument(&args, "module")), " ")
		t.module = shortName(t.module)
		t.args = &args
		p.tasks = append(p.tasks, t)
	default:
		p.tasks = append(p.tasks, t)
	}
}

// read records the calls of a task, or the file that it installs.
func (p *playbook) read(t task) {
	r := p.reader
	switch t.module {
	case "copy", "template", "file":
		to := p.variables.expand(argument(t.args, "dest"))
		r.installs(to, to)
		r.installs(p.variables.expand(argument(t.args, "src")), to)
		for _, item := range slices.Concat(field(t.node, "loop").Content, field(t.node, "with_items").Content) {
			r.installs(item.Value, to)
		}
	case "docker_container", "community.docker.docker_container":
		if image := p.variables.expand(argument(t.args, "image")); image != "" && t.scope.onHost {
			r.found.Images = append(r.found.Images, image)
		}
	case "command", "shell", "raw", "script":
		r.inShell(t.scope.onHost, func() { r.shell.Remote(p.commandLine(t)) })
	}
}

// commandLine returns a task's command for a shell.
func (p *playbook) commandLine(t task) string {
	text := cmp.Or(t.args.Value, field(t.args, "cmd").Value, argument(field(t.node, "args"), "cmd"))
	line := p.variables.expand(withoutStatements(text))
	for _, arg := range field(t.args, "argv").Content {
		line += " " + words.Quote(p.variables.expand(arg.Value))
	}
	switch t.module {
	case "command": // no shell reads it, so it is one command
		line = strings.NewReplacer("\\\n", " ", "\n", " ").Replace(line)
	case "script":
		name, args, _ := strings.Cut(strings.TrimSpace(line), " ")
		names := []string{path.Join(t.scope.base, "files", name), path.Join(t.scope.base, name), path.Join(t.scope.dir, name)}
		at := slices.IndexFunc(names, func(name string) bool { return p.reader.open(name) != nil })
		line = "./" + names[max(at, 0)] + " " + args
	case "shell":
		if by := cmp.Or(argument(t.args, "executable"), argument(field(t.node, "args"), "executable")); by != "" && !strings.HasSuffix(by, "sh") {
			return p.variables.expand(by) // the text is in another language
		}
	}
	return line
}
