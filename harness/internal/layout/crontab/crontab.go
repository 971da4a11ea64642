package crontab

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// DefaultPath is the PATH that Debian's cron gives to a command.
const DefaultPath = "/usr/bin:/bin"

// SystemPath is the PATH of Debian's /etc/crontab, and so of the scripts in /etc/cron.daily.
const SystemPath = "/usr/local/sbin:/usr/local/bin:/sbin:/bin:/usr/sbin:/usr/bin"

// Entry is a scheduled command in a cron file.
type Entry struct {
	Line    int
	User    string
	Command string   // up to its first unescaped %
	Input   string   // the rest, with a newline for each further %
	Env     []string // "name=value", from the lines above it

	Schedule Schedule
}

var (
	variable = lazyregexp.New(`^([A-Za-z_]\w*)[ \t]*=[ \t]*(.*?)\s*$`)
	schedule = lazyregexp.New(`^(@(yearly|annually|monthly|weekly|daily|midnight|hourly)[ \t]+|([-\d*,/~]+[ \t]+){3}(([-\d*,/~]|[A-Za-z]{3})+[ \t]+){2})`)
	withUser = lazyregexp.New(`^(\w[\w.-]*)[ \t]+(\S.*)$`)
	periodic = lazyregexp.New(`^/etc/cron\.(hourly|daily|weekly|monthly)/`)
)

// Parse returns the entries of a cron file, given its path and text. They are sorted by their first time of day, and exclude
// @reboot entries. An error begins with the line number.
func Parse(file, text string) (entries []Entry, err error) {
	if m := periodic.FindStringSubmatch(file); m != nil {
		when, err := parseSchedule("@" + m[1])
		return []Entry{{Line: 1, User: "root", Command: words.Quote(file), Env: []string{"PATH=" + SystemPath}, Schedule: when}}, err
	}
	var env []string
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimLeft(line, " \t")
		if strings.TrimSpace(line) == "" || strings.HasPrefix(line, "#") || strings.HasPrefix(line, "@reboot") {
			continue
		}
		if m := variable.FindStringSubmatch(line); m != nil {
			env = append(slices.Clip(env), m[1]+"="+unquoted(m[2]))
			continue
		}
		times := schedule.FindString(line)
		if times == "" {
			return nil, fmt.Errorf("%d: the line is neither a variable nor a valid schedule with a command", i+1)
		}
		when, err := parseSchedule(times)
		if err != nil {
			return nil, fmt.Errorf("%d: %w", i+1, err)
		}
		user := path.Base(file)
		command := line[len(times):]
		if strings.HasPrefix(command, "*") {
			return nil, fmt.Errorf("%d: cron rejects the line, because a schedule must have five fields, without seconds", i+1)
		}
		if !strings.HasPrefix(file, "/var/spool/cron/") {
			m := withUser.FindStringSubmatch(command)
			if m == nil {
				return nil, fmt.Errorf("%d: cron requires a user between the schedule and the command, except under /var/spool/cron", i+1)
			}
			user = m[1]
			command = m[2]
		}
		command, input, _ := strings.Cut(percents.Replace(command), "\n")
		entries = append(entries, Entry{Line: i + 1, User: user, Command: command, Input: input, Env: env, Schedule: when})
	}
	slices.SortStableFunc(entries, func(a, b Entry) int { return a.Schedule.firstMinute() - b.Schedule.firstMinute() })
	return entries, nil
}

// Repeating returns the entries that cron starts repeatedly, omitting those whose schedule never matches.
func Repeating(entries []Entry) []Entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e Entry) bool { return LongestInterval([]Entry{e}) == 0 })
}

var percents = strings.NewReplacer(`\\`, `\`, `\%`, "%", "%", "\n")

// Environment returns the variables in /etc/environment that cron passes to a command. It omits those that cron sets itself.
func Environment(text string) (env []string) {
	for line := range strings.Lines(text) {
		m := variable.FindStringSubmatch(strings.TrimPrefix(strings.TrimSpace(line), "export "))
		if m != nil && !slices.Contains([]string{"PATH", "SHELL", "HOME", "LOGNAME"}, m[1]) {
			env = append(env, m[1]+"="+unquoted(m[2]))
		}
	}
	return env
}

func unquoted(value string) string {
	if n := len(value); n >= 2 && value[0] == value[n-1] && (value[0] == '"' || value[0] == '\'') {
		return value[1 : n-1]
	}
	return value
}
