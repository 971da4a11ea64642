package dockerconfig

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// maxExtends limits the use of "extends" for one service, to break cycles.
const maxExtends = 8

// service is a service while its definitions are merged (the Compose Specification, "Merge and override").
type service struct {
	Container
	project      *project
	ofFiles      variables // the variables from "env_file", which "environment" overrides
	profiles     []string
	extended     int
	deployPolicy string // it overrides Restart
}

func (s *service) read() error {
	for _, d := range s.project.documents {
		if err := s.merge(d, child(d.top, "services", s.Service)); err != nil {
			return err
		}
	}
	s.Env = slices.Concat(s.ofFiles, s.Env)
	s.Restart = cmp.Or(s.deployPolicy, s.Restart)
	if s.Build != nil {
		s.Image = cmp.Or(s.Image, s.Project+"-"+s.Service)
	}
	s.External = s.project.externalNetworks()
	return nil
}

// merge adds one definition.
func (s *service) merge(d document, definition *yaml.Node) error {
	if base := child(definition, "extends"); !base.IsZero() {
		if err := s.extend(d, base); err != nil {
			return d.errorAt(base, err)
		}
	}
	for key, value := range pairs(definition) {
		if value.Tag == "!override" || value.Tag == "!reset" {
			s.reset(key.Value)
		}
		if err := s.setKey(key.Value, value, d.dir); err != nil {
			return d.errorAt(key, err)
		}
		for _, item := range items(value) {
			if err := s.addItem(key.Value, item, d.dir); err != nil {
				return d.errorAt(item, err)
			}
		}
	}
	return nil
}

// errorAt adds the file and line of a YAML node to an error, unless the error already has a location.
func (d document) errorAt(n *yaml.Node, err error) error {
	if _, placed := errors.AsType[*Error](err); placed {
		return err
	}
	return &Error{File: d.file, Line: n.Line, Err: err}
}

func (s *service) extend(d document, base *yaml.Node) (err error) {
	s.extended++
	if s.extended > maxExtends {
		return errors.New("the services extend each other")
	}
	if file := child(base, "file").Value; file != "" {
		file = absolute(d.dir, file)
		if d, err = s.project.readDocument(file, path.Dir(file)); err != nil {
			return err
		}
	}
	name := cmp.Or(base.Value, child(base, "service").Value)
	definition := child(d.top, "services", name)
	if definition.IsZero() {
		return fmt.Errorf("%s has no service %q", d.file, name)
	}
	return s.merge(d, definition)
}

// reset clears the list that earlier definitions set for a key.
func (s *service) reset(key string) {
	switch key {
	case "environment":
		s.Env = nil
	case "env_file":
		s.ofFiles = nil
	case "profiles":
		s.profiles = nil
	case "ports":
		s.Ports = nil
	case "volumes":
		s.Mounts = nil
	}
}

// setKey reads the keys whose value replaces that of an earlier definition.
func (s *service) setKey(key string, value *yaml.Node, dir string) (err error) {
	texts := map[string]*string{
		"container_name": &s.Name, "hostname": &s.Hostname, "image": &s.Image, "network_mode": &s.Network,
		"restart": &s.Restart, "user": &s.User, "working_dir": &s.Dir,
	}
	switch {
	case texts[key] != nil && isNull(value):
		*texts[key] = ""
	case texts[key] != nil:
		*texts[key] = value.Value
	case key == "pull_policy":
		s.noteUnavailable(key, value.Value)
	case key == "logging":
		s.noteUnavailable(key, child(value, "driver").Value)
	case key == "deploy":
		s.setDeploy(value)
	case key == "build":
		s.setBuild(value, dir)
	case key == "command":
		s.Command, err = commandOf(value)
	case key == "entrypoint":
		s.Entrypoint, err = commandOf(value)
	}
	return err
}

func (s *service) setBuild(section *yaml.Node, dir string) {
	if isNull(section) {
		s.Build = nil
		return
	}
	b := cmp.Or(s.Build, &Build{Context: dir, Dockerfile: "Dockerfile"})
	b.Context = absolute(dir, cmp.Or(section.Value, child(section, "context").Value, b.Context))
	b.Dockerfile = cmp.Or(child(section, "dockerfile").Value, b.Dockerfile)
	b.Target = cmp.Or(child(section, "target").Value, b.Target)

	args := service{project: s.project} // build args have the same syntax as "environment"
	for _, item := range items(child(section, "args")) {
		args.addVariables(item)
	}
	b.Args = append(b.Args, args.Env...)
	s.Build = b
}

func (s *service) setDeploy(deploy *yaml.Node) {
	if condition := child(deploy, "restart_policy", "condition").Value; condition != "" {
		s.deployPolicy = cmp.Or(map[string]string{"any": "always", "none": "no"}[condition], condition)
	}
}

// addItem reads an item of the keys whose lists are merged.
func (s *service) addItem(key string, item *yaml.Node, dir string) error {
	field := func(name string) string { return child(item, name).Value }
	switch key {
	case "profiles":
		s.profiles = append(s.profiles, item.Value)
	case "ports":
		s.publish(cmp.Or(item.Value, field("host_ip")+":"+field("published")+":"+field("target")))
	case "environment":
		s.addVariables(item)
	case "env_file":
		file := absolute(dir, cmp.Or(item.Value, field("path")))
		if field("required") == "false" && !s.project.Exists(file) {
			return nil
		}
		read, err := s.project.readEnvFile(file, s.project.env)
		s.ofFiles = append(s.ofFiles, read...)
		return err
	case "volumes":
		if item.Kind == yaml.MappingNode {
			m := longMount(field("type"), s.inHome(field("source")), field("target"), dir)
			if child(item, "volume", "subpath").Value != "" {
				m.Unsupported = "subpath"
			}
			return s.addMount(m)
		}
		return s.addMount(shortMount(s.inHome(item.Value), dir))
	case "depends_on":
		s.DependsOn = append(s.DependsOn, item.Value)
		for name := range pairs(item) {
			s.DependsOn = append(s.DependsOn, name.Value)
		}
	case "secrets", "configs":
		name := cmp.Or(item.Value, field("source"))
		below := map[string]string{"secrets": "/run/secrets", "configs": "/"}[key]
		m := Mount{Inside: absolute(below, cmp.Or(field("target"), name))}
		for source, value := range pairs(s.project.last(key, name)) {
			switch source.Value {
			case "file":
				m.HostPath = absolute(dir, value.Value)
			case "content", "environment":
				m.Unsupported = source.Value
			}
		}
		s.mount(m)
	}
	return nil
}

// addVariables adds NAME=VALUE, or a mapping of names.
func (s *service) addVariables(item *yaml.Node) {
	if item.Kind == yaml.ScalarNode {
		s.set(item.Value, s.project.env)
	}
	for name, value := range pairs(item) {
		if isNull(value) {
			s.set(name.Value, s.project.env)
		} else {
			s.set(name.Value+"="+value.Value, nil)
		}
	}
}

func (s *service) addMount(m Mount) (err error) {
	if m.Volume != "" {
		if device := s.project.last("volumes", m.Volume, "driver_opts", "device").Value; path.IsAbs(device) {
			// The volume is an alias for this host directory.
			m = Mount{Inside: m.Inside, HostPath: path.Clean(device), MustExist: true, Unsupported: m.Unsupported}
		} else if m.Volume, err = s.project.volumeName(m.Volume); err != nil {
			return err
		}
	}
	s.mount(m)
	return nil
}

func (s *service) inHome(name string) string {
	if below, ok := strings.CutPrefix(name, "~/"); ok {
		return s.project.env.get("HOME") + "/" + below
	}
	return name
}

// commandOf returns the words of a list or of a string.
func commandOf(n *yaml.Node) ([]string, error) {
	switch {
	case isNull(n):
		return nil, nil
	case n.Kind == yaml.ScalarNode:
		return splitCommand(n.Value)
	}
	words := []string{}
	for _, item := range n.Content {
		words = append(words, item.Value)
	}
	return words, nil
}

// splitCommand splits a string at blanks outside quotes. Compose expands nothing, and knows no operators.
func splitCommand(text string) ([]string, error) {
	words := []string{}
	var word []byte // nil: between words
	var quote byte
	text += " "
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\' && (quote == 0 || (quote == '"' && strings.IndexByte(`"\`, text[i+1]) >= 0)):
			i++
			word = append(word, text[i])
		case quote == 0 && strings.IndexByte(" \t\r\n", c) >= 0:
			if word != nil {
				words = append(words, string(word))
			}
			word = nil
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
			word = append([]byte{}, word...)
		case quote != 0 && c == quote:
			quote = 0
		default:
			word = append(word, c)
		}
	}
	if quote != 0 {
		return nil, fmt.Errorf("the quote %c is not closed", quote)
	}
	return words, nil
}
