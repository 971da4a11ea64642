package shellscan

import (
	"slices"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"
)

// function is a shell function or an alias.
type function struct {
	script          *Script
	body            *syntax.Stmt
	called, running bool
}

// walk reads all commands below a node, in the order in which they would run.
func (s *Shell) walk(root syntax.Node) {
	syntax.Walk(root, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.Stmt:
			s.statement(n)
		case *syntax.CallExpr:
			s.simple(n)
		case *syntax.DeclClause:
			s.declare(n)
		case *syntax.FuncDecl:
			if n.Name != nil {
				s.define(n.Name.Value, &function{script: s.script, body: n.Body})
			}
		case *syntax.CmdSubst:
			s.output = Unknown
			s.subshell(func() { s.list(n.Stmts) })
			s.printed[n] = s.output
		case *syntax.Subshell:
			s.subshell(func() { s.list(n.Stmts) })
		case *syntax.BinaryCmd:
			s.binary(n)
		case *syntax.IfClause:
			defer s.condition(func() { s.list(n.Cond) })()
			s.maybe(func() { s.list(n.Then) })
			if n.Else != nil {
				s.walk(n.Else)
			}
		case *syntax.CaseItem:
			s.maybe(func() { s.list(n.Stmts) })
		case *syntax.WhileClause:
			s.list(n.Cond)
			s.maybe(func() { s.list(n.Do) })
		case *syntax.UnaryTest: // as in [[ -x FILE ]]
			s.walk(n.X)
			if file, ok := n.X.(*syntax.Word); ok {
				s.noteSought("test", []string{n.Op.String(), (&choice{shell: s}).literal(file)})
			}
		case *syntax.WordIter:
			s.iterate(n)
		default:
			return true
		}
		return false
	})
}

func (s *Shell) list(statements []*syntax.Stmt) {
	for _, statement := range statements {
		s.walk(statement)
	}
}

func (s *Shell) statement(n *syntax.Stmt) {
	s.statements++
	if s.Exhausted() {
		return
	}
	enclosing := s.current
	s.current = n
	defer func() { s.current = enclosing }()

	outer := s.input
	for _, r := range n.Redirs {
		s.redirect(r)
	}
	if n.Cmd != nil {
		s.walk(n.Cmd)
	}
	s.input = outer
}

func (s *Shell) redirect(r *syntax.Redirect) {
	s.walk(r)
	switch c := (&choice{shell: s}); r.Op {
	case syntax.Hdoc, syntax.DashHdoc:
		s.input = input{text: c.text(expand.Document, r.Hdoc)}
	case syntax.WordHdoc:
		s.input = input{text: c.literal(r.Word)}
	case syntax.RdrIn:
		s.input = input{file: c.literal(r.Word)}
	case syntax.DplIn:
		s.input = input{text: Unknown}
	case syntax.DplOut:
	default:
		s.choices(func(c *choice) { s.observer.Writes(r.Op.String(), c.literal(r.Word)) })
	}
}

func (s *Shell) binary(n *syntax.BinaryCmd) {
	if ignoresFailure(n) {
		s.ignored = n.X
	}
	if n.Op == syntax.AndStmt || n.Op == syntax.OrStmt {
		defer s.condition(func() { s.walk(n.X) })()
		s.maybe(func() { s.walk(n.Y) })
		return
	}
	s.subshell(func() { s.walk(n.X) })
	s.input = input{text: s.output}
	s.subshell(func() { s.walk(n.Y) })
}

// ignoresFailure reports whether a command ends in `|| true`.
func ignoresFailure(n *syntax.BinaryCmd) bool {
	return n.Op == syntax.OrStmt && (isCallOf(n.Y, "true") || isCallOf(n.Y, ":"))
}

// iterate gives the variable of a for loop all its values at once, so that the body is read once.
func (s *Shell) iterate(n *syntax.WordIter) {
	for _, word := range n.Items {
		s.walk(word)
	}
	var values [][]string
	s.choices(func(c *choice) {
		items := c.fields(n.Items...)
		if !n.InPos.IsValid() {
			items = c.value("@")
		}
		for _, item := range items {
			values = with(values, []string{item})
		}
	})
	if values == nil {
		values = [][]string{{Unknown}}
	}
	s.variables.put(n.Name.Value, values)
}

func (s *Shell) declare(n *syntax.DeclClause) {
	for _, a := range n.Assigns { // they are set for this command only
		s.walk(a)
	}
	for _, a := range n.Args {
		s.walk(a)
		if a.Name != nil && s.locals != nil && n.Variant.Value == "local" && s.locals[a.Name.Value] == nil {
			s.locals[a.Name.Value] = s.variables.of(a.Name.Value)
		}
		s.assign(a)
	}
}

// simple reads a simple command, once for each value of its variables.
func (s *Shell) simple(n *syntax.CallExpr) {
	for _, word := range n.Args {
		s.walk(word)
	}
	var commands [][]string
	var blank []bool // for each command, the value of choice.blank
	s.choices(func(c *choice) {
		commands = with(commands, c.fields(n.Args...))
		if len(blank) < len(commands) {
			blank = append(blank, c.blank)
		}
	})
	before := variables{}
	for _, a := range n.Assigns {
		s.walk(a)
		if a.Name != nil && len(n.Args) > 0 { // it is set for this command only
			before[a.Name.Value] = s.variables.of(a.Name.Value)
		}
		s.assign(a)
	}
	if f := s.commonFunction(commands); f != nil && s.statements > maxExactStatements {
		s.callOnce(f, commands, blank)
		commands = nil
	}
	outer := s.doubtful
	for i, argv := range commands {
		s.doubtful = outer || (blank[i] && slices.Contains(blank, false))
		s.inWrapper = false
		switch {
		case len(argv) == 0:
		case i == 0:
			s.dispatch(argv)
		default:
			s.maybe(func() { s.dispatch(argv) })
		}
	}
	s.doubtful = outer
	s.variables.putAll(before)
}

// commonFunction returns the function that all these variants of a command call, or nil.
func (s *Shell) commonFunction(commands [][]string) *function {
	for _, argv := range commands {
		if len(argv) == 0 || argv[0] != commands[0][0] {
			return nil
		}
	}
	definitions := s.functions[commands[0][0]]
	if len(definitions) != 1 || definitions[0].running {
		return nil
	}
	return definitions[0]
}

// callOnce reads a function once for all variants of a command, and once more for the doubtful ones. Reading it for each variant
// is more exact, but multiplies the work at every level of nested calls.
func (s *Shell) callOnce(f *function, commands [][]string, blank []bool) {
	var likely, doubtful [][]string
	for i, argv := range commands {
		if !s.doubtful && blank[i] && slices.Contains(blank, false) {
			doubtful = append(doubtful, argv[1:])
		} else {
			likely = append(likely, argv[1:])
		}
	}

	s.inWrapper = false
	s.call(f, likely...)
	if doubtful != nil {
		s.doubtful = true
		s.maybe(func() { s.call(f, doubtful...) })
		s.doubtful = false
	}
}

// dispatch prefers a function to a program, as a shell does.
func (s *Shell) dispatch(argv []string) {
	definitions := s.functions[argv[0]]
	if len(definitions) == 0 || slices.ContainsFunc(definitions, func(f *function) bool { return f.running }) { // as in alias ssh='ssh -n'
		s.Run(argv)
		return
	}
	s.call(definitions[0], argv[1:])
	for _, f := range definitions[1:] {
		s.maybe(func() { s.call(f, argv[1:]) })
	}
}

func (s *Shell) define(name string, f *function) {
	// A library may be sourced more than once.
	again := func(old *function) bool {
		return old.script != nil && f.script != nil && old.script.Path == f.script.Path && old.body.Pos() == f.body.Pos()
	}
	if all := s.functions[name]; len(all) < maxValues && !slices.ContainsFunc(all, again) {
		s.functions[name] = append(all, f)
	}
}

// call reads the body of a function. Each of args is one possible list of arguments.
func (s *Shell) call(f *function, args ...[]string) {
	outer := s.locals
	s.locals = variables{"@": s.variables.of("@")}
	s.variables.put("@", args)
	f.called = true
	f.running = true
	s.within(f.script, f.body)
	f.running = false
	s.variables.putAll(s.locals)
	s.locals = outer
}
