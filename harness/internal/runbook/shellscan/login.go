package shellscan

// Login is an interactive shell that a command such as ssh or sudo -i opens.
type Login struct {
	Host           string // as typed after ssh; "": the same machine
	User           string // "" means ssh's default user or, without ssh, the current user
	KeepsDirectory bool
	KeepsVariables bool // it inherits exported variables
}

// login records how a call's wrappers and context affect a shell that the call opens.
type login struct {
	indirect       bool // the shell does not get the following lines: it is in a pipeline, a compound command or a container, or has a redirection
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
