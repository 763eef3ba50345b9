// Adds the probes of ../go/dissent_trace.go to Go files, for a traced replay. Its arguments are
// their paths, and it prints a JSON object with the new text of each file that is not generated.
//
// It moves no line and adds no closure, so places and function names stay as they were.
package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"regexp"
	"strings"
)

// mutators matches the untraced functions that commonly change an argument or their receiver.
var mutators = regexp.MustCompile(`^(delete|copy|clear|Apply|Ints|Slice|Reverse|(Store|Add|Swap|CompareAndSwap|Sort|Decode|Unmarshal)\w*)$`)

// blockCount numbers the blocks of all files.
var blockCount int

type source struct {
	file       *token.File
	text       []byte
	insertions map[int]string // By offset.
}

func main() {
	log.SetFlags(0)
	texts := map[string]string{}
	for _, path := range os.Args[1:] {
		text, err := os.ReadFile(path)
		check(err)
		files := token.NewFileSet()
		tree, err := parser.ParseFile(files, path, text, parser.ParseComments|parser.SkipObjectResolution)
		check(err)
		if !ast.IsGenerated(tree) {
			s := source{files.File(tree.Pos()), text, map[int]string{}}
			ast.Inspect(tree, s.visit)
			texts[path] = s.instrumented()
		}
	}
	check(json.NewEncoder(os.Stdout).Encode(texts))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func (s source) instrumented() string {
	var text strings.Builder
	for offset, character := range s.text {
		text.WriteString(s.insertions[offset])
		text.WriteByte(character)
	}
	return text.String()
}

func (s source) insert(at token.Pos, format string, args ...any) {
	s.insertions[s.file.Offset(at)] += ";" + fmt.Sprintf(format, args...) + ";"
}

func (s source) textOf(node ast.Node) string {
	return string(s.text[s.file.Offset(node.Pos()):s.file.Offset(node.End())])
}

func (s source) visit(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.FuncDecl:
		if isHandler(node) {
			s.probeReturns(node)
		}
	case *ast.BlockStmt:
		s.probeList(node.List)
	case *ast.CaseClause:
		s.probeList(node.Body)
	case *ast.CommClause:
		s.probeChange(node.Comm, node.Colon+1)
		s.probeList(node.Body)
	case *ast.IfStmt:
		s.probeChange(node.Init, node.Body.Lbrace+1)
		s.probeChange(node.Cond, node.Body.Lbrace+1)
	case *ast.ForStmt:
		s.probeChange(node.Post, node.Body.Lbrace+1)
		if node.Cond != nil { // Otherwise the loop may be its function's terminating statement.
			s.probeChange(node.Post, node.End())
		}
	}
	return true
}

// probeList begins a block at the first statement, and after each one that branches.
func (s source) probeList(statements []ast.Stmt) {
	beginsBlock := true
	for _, statement := range statements {
		switch statement.(type) {
		case *ast.CaseClause, *ast.CommClause, *ast.EmptyStmt:
			continue
		}
		if beginsBlock {
			s.insert(statement.Pos(), "dissentBlock(%d)", blockCount)
			blockCount++
		}
		beginsBlock = s.probeStatement(statement, statement.Pos())
	}
}

// probeStatement takes the position before the statement's labels.
func (s source) probeStatement(statement ast.Stmt, start token.Pos) (branches bool) {
	switch statement := statement.(type) {
	case *ast.LabeledStmt:
		return s.probeStatement(statement.Stmt, start)
	case *ast.AssignStmt, *ast.IncDecStmt, *ast.ExprStmt:
		if mutates(statement) {
			// Earlier changes by untraced code must not be attributed to this statement.
			s.insert(start, "dissentChange(0)")
			s.probeChange(statement, statement.End())
		}
	case *ast.SendStmt:
		s.probeSend(statement, start)
	case *ast.SelectStmt:
		for _, clause := range statement.Body.List {
			if send, ok := clause.(*ast.CommClause).Comm.(*ast.SendStmt); ok {
				s.probeSend(send, start)
			}
		}
		return true
	case *ast.IfStmt, *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt:
		return true
	}
	return false
}

func (s source) probeChange(cause ast.Node, at token.Pos) {
	if cause != nil && mutates(cause) {
		s.insert(at, "dissentChange(%d)", s.file.Line(cause.Pos()))
	}
}

// mutates reports whether a simple statement or an expression may change more than a variable.
func mutates(root ast.Node) (found bool) {
	ast.Inspect(root, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncLit:
			return false
		case *ast.AssignStmt:
			for _, target := range node.Lhs {
				found = found || !is[*ast.Ident](target)
			}
		case *ast.IncDecStmt:
			found = found || !is[*ast.Ident](node.X)
		case *ast.CallExpr:
			found = found || mutators.MatchString(nameOf(node.Fun))
			return nameOf(node.Fun) != "panic" // It may be a terminating statement.
		}
		return true
	})
	return found
}

func is[T ast.Node](node ast.Node) bool {
	_, ok := node.(T)
	return ok
}

// nameOf returns the last name of a variable or field, and "" for another expression.
func nameOf(expression ast.Expr) string {
	switch expression := expression.(type) {
	case *ast.Ident:
		return expression.Name
	case *ast.SelectorExpr:
		return expression.Sel.Name
	}
	return ""
}

// isHandler recognizes the Handle of an async node, and an RPC method of MIT's lab.
func isHandler(function *ast.FuncDecl) bool {
	isRPC := function.Name.IsExported() && function.Type.Params.NumFields() == 2 && function.Type.Results == nil
	return function.Recv != nil && function.Body != nil && (isRPC || function.Name.Name == "Handle")
}

func (s source) probeReturns(handler *ast.FuncDecl) {
	ast.Inspect(handler.Body, func(node ast.Node) bool {
		if is[*ast.ReturnStmt](node) {
			s.insert(node.Pos(), "dissentReturn()")
		}
		return !is[*ast.FuncLit](node)
	})
	if handler.Type.Results == nil {
		s.insert(handler.Body.Rbrace, "dissentReturn()")
	}
}

func (s source) probeSend(send *ast.SendStmt, at token.Pos) {
	if s.isRepeatable(send.Chan) {
		s.insert(at, "dissentSend(%d, %s, %s)", s.file.Line(send.Pos()), s.textOf(send.Chan), s.repeatablePart(send.Value))
	}
}

// repeatablePart returns an expression for as much of a value as can be evaluated twice.
func (s source) repeatablePart(value ast.Expr) string {
	if s.isRepeatable(value) {
		return s.textOf(value)
	}
	literal, ok := value.(*ast.CompositeLit)
	if !ok || nameOf(literal.Type) == "" {
		return "nil"
	}
	var fields []string
	for _, element := range literal.Elts {
		if field, ok := element.(*ast.KeyValueExpr); ok && nameOf(field.Value) != "" && s.isRepeatable(field) {
			fields = append(fields, s.textOf(field))
		}
	}
	return s.textOf(literal.Type) + "{" + strings.Join(fields, ",") + "}"
}

// isRepeatable accepts names and their fields on one line. An index could panic in the probe.
func (s source) isRepeatable(root ast.Expr) bool {
	accepted := s.file.Line(root.Pos()) == s.file.Line(root.End())
	ast.Inspect(root, func(node ast.Node) bool {
		switch node.(type) {
		case nil, *ast.Ident, *ast.SelectorExpr, *ast.StarExpr, *ast.KeyValueExpr:
		default:
			accepted = false
		}
		return accepted
	})
	return accepted
}
