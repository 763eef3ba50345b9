// Prints every mutation site of the given Go files, in the format that mutants/sites.ts reads.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"strings"
)

var files = token.NewFileSet()

type sites struct{ file, source, function string }

func offset(at token.Pos) int { return files.Position(at).Offset }

func (s sites) text(node ast.Node) string { return s.source[offset(node.Pos()):offset(node.End())] }

func (s sites) print(operator string, at, first, last ast.Node, swapped string) {
	fmt.Printf("%s\t%s\t%d\t%s\t%d\t%d\t%s\n", s.file, s.function, files.Position(at.Pos()).Line,
		operator, offset(first.Pos()), offset(last.End()), swapped)
}

func (s sites) add(operator string, nodes ...ast.Node) {
	for _, node := range nodes {
		s.print(operator, node, node, node, "")
	}
}

// A call or an assignment, other than logging and panics.
func (s sites) isStep(statement ast.Stmt) bool {
	switch one := statement.(type) {
	case *ast.ExprStmt, *ast.IncDecStmt:
		return !strings.HasPrefix(s.text(one), "panic(") && !strings.Contains(s.text(one), "logger.")
	case *ast.AssignStmt:
		return one.Tok != token.DEFINE
	}
	return false
}

func (s sites) swaps(steps []ast.Stmt) {
	assigns := func(i int) bool { _, is := steps[i].(*ast.AssignStmt); return is }
	for i := 1; i < len(steps); i++ {
		if assigns(i-1) && assigns(i) {
			continue
		}
		var texts []string
		for _, step := range steps {
			texts = append(texts, s.text(step))
		}
		texts[i-1], texts[i] = texts[i], texts[i-1]
		s.print("swap", steps[i-1], steps[0], steps[len(steps)-1], strings.Join(texts, "; "))
	}
}

func (s sites) block(statements []ast.Stmt) {
	start := 0
	for i, one := range statements {
		if !s.isStep(one) || strings.Contains(s.text(one), "\n") {
			s.swaps(statements[start:i])
			start = i + 1
		}
	}
	s.swaps(statements[start:])
	for _, one := range statements {
		if _, isLoop := one.(*ast.RangeStmt); isLoop || s.isStep(one) {
			s.add("drop-statement", one)
		}
	}
}

func (s sites) Visit(node ast.Node) ast.Visitor {
	switch one := node.(type) {
	case *ast.FuncDecl:
		s.function = one.Name.Name
	case *ast.BlockStmt:
		s.block(one.List)
	case *ast.CaseClause:
		s.block(one.Body)
	case *ast.IfStmt:
		s.add("force-true", one.Cond)
		s.add("force-false", one.Cond)
	case *ast.BinaryExpr:
		if one.Op == token.LAND {
			s.add("force-true", one.X, one.Y)
		} else if one.Op == token.LOR {
			s.add("force-false", one.X, one.Y)
		}
	}
	return s
}

func main() {
	for _, file := range os.Args[1:] {
		source, err := os.ReadFile(file)
		if err != nil {
			log.Fatal(err)
		}
		tree, err := parser.ParseFile(files, file, source, 0)
		if err != nil {
			log.Fatal(err)
		}
		ast.Walk(sites{file: file, source: string(source)}, tree)
	}
}
