package assertion

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/functions"

	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/engine/expression"
)

// newEnvironment declares the fields of a result and the share function. All are dynamically typed, so that they can
// be compared with integers too.
func newEnvironment(share functions.UnaryOp) (*cel.Env, error) {
	options := []cel.EnvOption{
		cel.CrossTypeNumericComparisons(true),
		cel.Function(expression.ShareFunction, cel.Overload("share_string", []*cel.Type{cel.StringType}, cel.DynType, cel.UnaryBinding(share))),
	}
	for _, name := range fieldNames() {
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
		return nil, hint.With(err, "the variables are "+strings.Join(slices.Sorted(slices.Values(fieldNames())), ", "))
	}
	return nil, err
}
