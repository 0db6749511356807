// SPDX-License-Identifier: Apache-2.0

// Command opa answers generated policies with OPA's own evaluator. It reads one request a line, and writes one answer a line.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/open-policy-agent/opa/v1/ast"
	"github.com/open-policy-agent/opa/v1/bundle"
	"github.com/open-policy-agent/opa/v1/compile"
	"github.com/open-policy-agent/opa/v1/rego"
	"github.com/open-policy-agent/opa/v1/storage/inmem"
	"github.com/open-policy-agent/opa/v1/topdown"
)

type request struct {
	Policy string          `json:"policy"`
	Query  string          `json:"query"`
	Data   json.RawMessage `json:"data"`
	Inputs []string        `json:"inputs"`
}

type answer struct {
	// Errors are lines of the policy that do not compile.
	Errors []problem `json:"errors"`
	// Values has one for each input: the text of a value, nothing where it is undefined, or `error: ` and OPA's code.
	Values []string `json:"values"`
}

type problem struct {
	Line    int    `json:"line"`
	Message string `json:"message"`
}

// deadline ends evaluations that would take too long to compare.
const deadline = 200 * time.Millisecond

// patience limits the time for all inputs of one policy. Some generated policies reach the deadline with every input.
const patience = 5 * time.Second

func main() {
	in := bufio.NewReaderSize(os.Stdin, 1<<20)
	out := json.NewEncoder(os.Stdout)
	out.SetEscapeHTML(false)
	for {
		line, err := in.ReadBytes('\n')
		if err != nil {
			return
		}
		var asked request
		if err := json.Unmarshal(line, &asked); err != nil {
			panic(err)
		}
		if err := out.Encode(answerTo(asked)); err != nil {
			panic(err)
		}
	}
}

func answerTo(asked request) answer {
	modules, err := modulesOf(asked.Policy)
	if err != nil {
		return answer{Errors: problemsOf(err)}
	}
	if len(asked.Inputs) == 0 {
		return answer{Errors: planProblems(asked, modules)}
	}
	compiler := ast.NewCompiler().WithDefaultRegoVersion(ast.RegoV1)
	if compiler.Compile(modules); compiler.Failed() {
		return answer{Errors: problemsOf(compiler.Errors)}
	}
	prepared, err := rego.New(
		rego.Query(asked.Query), rego.Compiler(compiler), rego.Store(inmem.NewFromReader(strings.NewReader(string(asked.Data)))),
		rego.GenerateJSON(func(term *ast.Term, _ *rego.EvalContext) (any, error) { return term.Value, nil }),
	).PrepareForEval(context.Background())
	if err != nil {
		return answer{Errors: problemsOf(err)}
	}
	values := make([]string, len(asked.Inputs))
	end := time.Now().Add(patience)
	for i, input := range asked.Inputs {
		if time.Now().After(end) {
			values[i] = "error: " + topdown.CancelErr
			continue
		}
		values[i] = evaluate(prepared, input)
	}
	return answer{Values: values}
}

// modulesOf parses a policy, of which each package is a file.
func modulesOf(policy string) (map[string]*ast.Module, error) {
	modules := map[string]*ast.Module{}
	for i, text := range strings.Split("\n"+policy, "\npackage ")[1:] {
		name := fmt.Sprintf("fuzz%d.rego", i)
		module, err := ast.ParseModuleWithOpts(name, "package "+text, ast.ParserOptions{RegoVersion: ast.RegoV1})
		if err != nil {
			return nil, err
		}
		modules[name] = module
	}
	return modules, nil
}

// planProblems says why a policy has no plan. Some references can be evaluated, but OPA's planner refuses them.
func planProblems(asked request, modules map[string]*ast.Module) []problem {
	b := &bundle.Bundle{Data: map[string]any{}}
	for name, module := range modules {
		b.Modules = append(b.Modules, bundle.ModuleFile{URL: name, Path: name, Raw: []byte(module.String()), Parsed: module})
	}
	b.Manifest.Init()
	entrypoint := strings.ReplaceAll(strings.TrimPrefix(asked.Query, "data."), ".", "/")
	compiler := compile.New().WithTarget(compile.TargetPlan).WithEntrypoints(entrypoint).WithBundle(b).WithRegoVersion(ast.RegoV1)
	if err := compiler.Build(context.Background()); err != nil {
		return problemsOf(err)
	}
	return nil
}

func evaluate(prepared rego.PreparedEvalQuery, input string) string {
	value, err := ast.ValueFromReader(strings.NewReader(input))
	if err != nil {
		panic(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	// Both shortcuts can pass over a rule whose evaluation would be an error.
	found, err := prepared.Eval(ctx, rego.EvalParsedInput(value), rego.EvalRuleIndexing(false), rego.EvalEarlyExit(false))
	if err != nil {
		var known *topdown.Error
		if errors.As(err, &known) {
			return "error: " + known.Code
		}
		return "error: " + err.Error()
	}
	if len(found) == 0 {
		return ""
	}
	return string(appendValue(nil, found[0].Expressions[0].Value.(ast.Value)))
}

func problemsOf(err error) []problem {
	var all ast.Errors
	if !errors.As(err, &all) {
		return []problem{{Message: err.Error()}}
	}
	problems := make([]problem, 0, len(all))
	for _, one := range all {
		line := 0
		if one.Location != nil {
			line = one.Location.Row
		}
		problems = append(problems, problem{Line: line, Message: one.Message})
	}
	return problems
}

// appendValue writes a value as the product reads it: JSON with sets, and with keys of any type.
func appendValue(out []byte, value ast.Value) []byte {
	switch value := value.(type) {
	case ast.String:
		text, err := json.Marshal(string(value))
		if err != nil {
			panic(err)
		}
		return append(out, text...)
	case *ast.Array:
		return appendAll(out, "[", "]", value.Len(), func(i int, out []byte) []byte { return appendValue(out, value.Elem(i).Value) })
	case ast.Set:
		if value.Len() == 0 {
			return append(out, "set()"...)
		}
		items := value.Slice()
		return appendAll(out, "{", "}", len(items), func(i int, out []byte) []byte { return appendValue(out, items[i].Value) })
	case ast.Object:
		keys := value.Keys()
		return appendAll(out, "{", "}", len(keys), func(i int, out []byte) []byte {
			out = append(appendValue(out, keys[i].Value), ':')
			return appendValue(out, value.Get(keys[i]).Value)
		})
	}
	return append(out, value.String()...) // null, booleans and numbers
}

func appendAll(out []byte, open, end string, count int, item func(int, []byte) []byte) []byte {
	out = append(out, open...)
	for i := range count {
		if i > 0 {
			out = append(out, ',')
		}
		out = item(i, out)
	}
	return append(out, end...)
}
