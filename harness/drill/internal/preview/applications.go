package preview

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
)

// describeApplication returns an application's prefix, host and commands in one line.
func describeApplication(app layout.Application) string {
	shown := func(command string) string { return strings.Join(strings.Fields(password.Mask(command)), " ") }
	text := fmt.Sprintf("%s, with keys under %s, is checked on %s by `%s`", app.Name, app.Prefix, app.Host, shown(app.Check))
	if app.BeforeStrike != "" {
		text += fmt.Sprintf("; `%s` runs before the fault", shown(app.BeforeStrike))
	}
	if app.Write != "" {
		text += fmt.Sprintf("; `%s` writes its records, and `%s` lists them", shown(app.Write), shown(app.List))
	}
	return text
}
