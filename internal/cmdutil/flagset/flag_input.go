package flagset

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/text/plaintext"
)

// ReadNamed reads a file, or standard input for "-".
func ReadNamed(ctx context.Context, env *console.Process, name string, maxBytes int64) ([]byte, error) {
	files, err := input.Find(ctx, []string{name}, input.Options{Stdin: env.Stdin, MaxBytes: maxBytes})
	if err != nil {
		return nil, err
	}
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		return nil, fmt.Errorf("%s: is a directory", name)
	}
	if len(files) != 1 {
		return nil, fmt.Errorf("%s: matches %d files, but must match one", name, len(files))
	}
	data, err := files[0].Read(ctx)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", files[0].Name, err)
	}
	return data, nil
}

// ReadHashKeys reads one key per line and skips blank lines. Surrounding spaces are dropped, as in an HTTP header.
func ReadHashKeys(ctx context.Context, env *console.Process, name string, maxBytes int64) ([]string, error) {
	data, err := ReadNamed(ctx, env, name, maxBytes)
	if err != nil {
		return nil, fmt.Errorf("--hash-keys: %w", err)
	}
	keys, err := plaintext.Lines(data)
	if err == nil && len(keys) == 0 {
		err = errors.New("the file contains no keys")
	}
	if err != nil {
		return nil, fmt.Errorf("--hash-keys: %s: %w", name, err)
	}
	return keys, nil
}
