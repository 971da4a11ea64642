package dockerconfig

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// run reads the flags of `docker run`.
func (by Caller) run(call shellscan.EngineCall) (Container, error) {
	flags := call.Options
	c := Container{
		Name:     flags.Value("--name"),
		Image:    call.Operands[0],
		Command:  call.Operands[1:],
		Dir:      flags.Value("-w", "--workdir"),
		User:     flags.Value("-u", "--user"),
		Hostname: flags.Value("-h", "--hostname"),
		Network:  flags.Value("--net", "--network"),
		Restart:  flags.Value("--restart"),
	}
	for _, flag := range []string{"--log-driver", "--pull"} {
		c.noteUnavailable(flag, flags.Value(flag))
	}
	if !slices.Contains([]string{"", "bridge", "default", "host", "none"}, c.Network) && !strings.ContainsAny(c.Network, ":=") {
		c.External = []string{c.Network}
	}
	if flags.Has("--entrypoint") {
		c.Entrypoint = strings.Fields(flags.Value("--entrypoint"))
	}
	for _, text := range flags.Values("-p", "--publish") {
		c.publish(text)
	}
	for _, text := range flags.Values("-v", "--volume") {
		c.mount(shortMount(text, by.Dir))
	}
	for _, text := range flags.Values("--mount") {
		field := variables(strings.Split(text, ",")).get
		source := cmp.Or(field("source"), field("src"))
		c.mount(longMount(field("type"), source, cmp.Or(field("target"), field("destination"), field("dst")), by.Dir))
	}
	for _, name := range flags.Values("--env-file") {
		text, err := by.ReadFile(absolute(by.Dir, name))
		if err != nil {
			return c, err
		}
		for line := range strings.SplitSeq(text, "\n") { // unlike Compose, Docker keeps quotes
			line = strings.TrimLeft(line, " \t")
			if line != "" && line[0] != '#' {
				c.set(line, by.Env)
			}
		}
	}
	for _, variable := range flags.Values("-e", "--env") {
		c.set(variable, by.Env)
	}
	return c, nil
}

// set adds NAME=VALUE. A name alone gets the caller's value, if it has one.
func (c *Container) set(variable string, ofCaller variables) {
	if strings.Contains(variable, "=") {
		c.Env = append(c.Env, variable)
	} else if value, ok := ofCaller.lookup(variable); ok {
		c.Env = append(c.Env, variable+"="+value)
	}
}
