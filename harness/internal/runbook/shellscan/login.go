package shellscan

// Login is a shell that a command opens for a person to type in.
type Login struct {
	Host           string // as typed after ssh; "": the same machine
	User           string // "": the ssh user behind ssh, and otherwise the same user
	KeepsDirectory bool
	KeepsVariables bool // those that are exported
}

// login is the effect of a call's surroundings on a shell that it opens.
type login struct {
	indirect       bool // nobody types in it: it is in a pipeline, a compound command or a container, or has a redirection
	losesDirectory bool
	losesVariables bool
}

func (l login) behind(w Wrapping) login {
	var fresh bool
	switch w.kind {
	case remote:
		fresh = true
	case suLike:
		fresh = w.Has("-", "-l", "--login")
	case sudoLike:
		fresh = w.Has("-i", "--login")
		l.losesVariables = l.losesVariables || !w.Has("-E", "--preserve-env")
	case shell:
	default:
		l.indirect = true
	}
	l.losesDirectory = l.losesDirectory || fresh
	l.losesVariables = l.losesVariables || fresh
	return l
}

// Login returns the shell that a call opens for the lines after it.
func (c Call) Login() (_ Login, ok bool) {
	if !c.Is(OpensShell) || c.login.indirect || c.Fed || c.Background {
		return Login{}, false
	}
	return Login{Host: c.Host, User: c.User, KeepsDirectory: !c.login.losesDirectory, KeepsVariables: !c.login.losesVariables}, true
}
