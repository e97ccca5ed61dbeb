package atomicfile

import (
	"context"
	"errors"
	"fmt"
	"os"
)

// ErrPartial marks a failure after which some files of a group have their new content.
var ErrPartial = errors.New("the file was changed")

// Replacement is the new content of one file of a group.
type Replacement struct {
	Label     string // names the file in errors
	Dir       *os.Root
	Name      string // in Dir; not a link
	Old, Data []byte
}

// ReplaceAll is ReplaceIn for files that must all change or all stay. Every new file is on disk before the first is
// renamed. If a rename fails, the earlier files get their old content back.
func ReplaceAll(ctx context.Context, files []Replacement) error {
	pending := make([]*Pending, len(files))
	for i, r := range files {
		f, err := stage(r.Dir, r.Name, r.Data)
		if err != nil {
			return fmt.Errorf("%s: %w", r.Label, err)
		}
		defer func() { _ = f.Cleanup() }() // a no-op once the file is in its place
		pending[i] = f
	}
	for _, r := range files {
		if !holds(r.Dir, r.Name, r.Old) {
			return fmt.Errorf("%s: %w", r.Label, ErrChanged)
		}
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	for i, r := range files {
		if err := Commit(pending[i]); err != nil {
			return errors.Join(fmt.Errorf("%s: %w", r.Label, err), restore(ctx, files[:i]))
		}
	}
	for _, r := range files {
		if err := syncDir(r.Dir); err != nil {
			return fmt.Errorf("%s: %w, but may not be on disk: %w", r.Label, ErrPartial, err)
		}
	}
	return nil
}

// restore undoes replacements, even after an interrupt.
func restore(ctx context.Context, files []Replacement) error {
	var errs []error
	for _, r := range files {
		if err := ReplaceIn(context.WithoutCancel(ctx), r.Dir, r.Name, r.Data, r.Old); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w and cannot be restored: %w", r.Label, ErrPartial, err))
		}
	}
	return errors.Join(errs...)
}
