package assertion

import (
	"errors"
	"fmt"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"

	"github.com/edsctl/edsctl/internal/base/hint"
)

// selectorFunctions computes share, count or healthy.
type selectorFunctions func(name, selection string) (float64, error)

func (compute selectorFunctions) declare(name string) cel.EnvOption {
	binding := cel.UnaryBinding(func(arg ref.Val) ref.Val {
		text, ok := arg.Value().(string)
		if !ok {
			return types.MaybeNoSuchOverloadErr(arg)
		}
		value, err := compute(name, text)
		if err != nil {
			return types.WrapErr(err)
		}
		return types.Double(value)
	})
	return cel.Function(name, cel.Overload(name+"_string", []*cel.Type{cel.StringType}, cel.DynType, binding))
}

// newEnvironment declares the fields of a result and the functions, which may be nil if nothing is evaluated. All are
// dynamically typed, so that they can be compared with integers too.
func newEnvironment(functions selectorFunctions) (*cel.Env, error) {
	options := []cel.EnvOption{
		cel.CrossTypeNumericComparisons(true),
		functions.declare(ShareFunction),
		functions.declare(CountFunction),
		functions.declare(HealthyFunction),
	}
	for _, name := range Variables() {
		options = append(options, cel.Variable(name, cel.DynType))
	}
	return cel.NewEnv(options...)
}

// compile parses and checks an expression. Its error lists all problems on one line, each with its position.
func compile(env *cel.Env, text string) (*cel.Ast, error) {
	checked, issues := env.Compile(text)
	if issues.Err() == nil {
		return checked, nil
	}
	var errs []error
	for _, issue := range issues.Errors() {
		errs = append(errs, fmt.Errorf("%d:%d: %s", issue.Location.Line(), issue.Location.Column()+1, issue.Message))
	}

	err := oneLine(errors.Join(errs...))
	if strings.Contains(err.Error(), "undeclared reference") {
		return nil, hint.With(err, "the variables are "+strings.Join(Variables(), ", "))
	}
	return nil, err
}
