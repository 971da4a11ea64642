package harness_test

import (
	"go/ast"
	"go/token"
	"go/types"
)

// crowdedStatements calls report for each statement of a file that does more than one thing.
func crowdedStatements(file *ast.File, report func(n ast.Node, advice string)) {
	// The head of a loop has room for only one statement in each clause.
	inLoopHead := map[ast.Stmt]bool{}

	for node := range ast.Preorder(file) {
		switch n := node.(type) {
		case *ast.ForStmt:
			inLoopHead[n.Init] = true
			inLoopHead[n.Post] = true
		case *ast.AssignStmt:
			allowed := inLoopHead[n] || isSwap(n) || declaresSimplePair(n)
			if len(n.Rhs) > 1 && !allowed {
				report(n, "assign each value in its own statement")
			}
		case *ast.BinaryExpr:
			if n.Op == token.LOR && (isConjunction(n.X) || isConjunction(n.Y)) {
				report(n, "put parentheses around && within ||")
			}
		case *ast.IfStmt:
			if isSideEffect(n.Init) {
				report(n, "move the side effect out of the head of the if")
			}
		}
	}
}

// isSwap reports whether an assignment has the form `a, b = b, a`.
func isSwap(assign *ast.AssignStmt) bool {
	if len(assign.Rhs) != 2 {
		return false
	}
	same := func(a, b ast.Expr) bool { return types.ExprString(a) == types.ExprString(b) }
	return same(assign.Lhs[0], assign.Rhs[1]) && same(assign.Lhs[1], assign.Rhs[0])
}

// declaresSimplePair reports whether a statement declares two variables without computing anything, as `from, to := 0, n` does.
func declaresSimplePair(assign *ast.AssignStmt) bool {
	if assign.Tok != token.DEFINE || len(assign.Rhs) != 2 {
		return false
	}
	return isSimpleValue(assign.Rhs[0]) && isSimpleValue(assign.Rhs[1])
}

// isSimpleValue reports whether an expression is a literal, a variable, a field or an element.
func isSimpleValue(expr ast.Expr) bool {
	switch e := expr.(type) {
	case *ast.BasicLit, *ast.Ident:
		return true
	case *ast.SelectorExpr:
		return isSimpleValue(e.X)
	case *ast.IndexExpr:
		return isSimpleValue(e.X) && isSimpleValue(e.Index)
	case *ast.UnaryExpr:
		return e.Op != token.ARROW && isSimpleValue(e.X)
	}
	return false
}

// isConjunction reports whether an expression is `a && b`, without parentheses.
func isConjunction(expr ast.Expr) bool {
	binary, ok := expr.(*ast.BinaryExpr)
	return ok && binary.Op == token.LAND
}

// isSideEffect reports whether the head of an if does anything other than declare variables or assign an error.
func isSideEffect(head ast.Stmt) bool {
	assign, ok := head.(*ast.AssignStmt)
	if !ok {
		return head != nil
	}
	last := assign.Lhs[len(assign.Lhs)-1]
	return assign.Tok != token.DEFINE && !isErr(last)
}
