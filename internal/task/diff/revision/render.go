package revision

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

// Render runs the commands at the old and the new site, and adds their outputs to the sides, also if one of them fails.
func Render(ctx context.Context, commands []rendering.Command, sites [2]rendering.Site, was, now *Side) error {
	rendering.AssignNames(commands)
	outputs, err := rendering.RunBoth(ctx, commands, sites)
	for i, side := range []*Side{was, now} {
		side.Paths = append(side.Paths, outputs[i].Names()...)
		side.Config.Renderings = outputs[i]
		side.Config.OtherRenderings = outputs[1-i]
	}
	return err
}

// renderCopies runs the commands in a temporary copy of each side.
func (o *Options) renderCopies(ctx context.Context, s *Sides) error {
	defer o.DelayExit(ctx)()
	temp, err := os.MkdirTemp("", "edsctl-render-")
	if err != nil {
		return fmt.Errorf("--render: %w", err)
	}
	defer func() { _ = os.RemoveAll(temp) }() // the result does not depend on it

	sites := o.sitesIn(workspace.AbsPath(temp), s.Checkout.Catalogs)
	missing, err := o.copyTo(ctx, sites)
	if err != nil {
		return fmt.Errorf("--render: cannot copy the files: %w", err)
	}

	err = Render(ctx, o.Commands, sites, &s.Old, &s.New)
	if i := slices.IndexFunc(missing, slices.Concat(s.Old.Config.Renderings, s.New.Config.Renderings).Use); i >= 0 {
		return fmt.Errorf("--render: git cannot read %s in %s", o.Base.Rel(missing[i]), o.BaseName)
	}
	return err
}

// sitesIn returns the places for the copies of both sides in a directory.
func (o *Options) sitesIn(dir string, catalogs [2]*rendering.Catalog) (sites [2]rendering.Site) {
	root := o.Base.Abs(o.Base.Root())
	below, _ := filepath.Rel(root, o.Base.Abs(".")) // both are absolute
	for i, name := range []string{"old", "new"} {
		top := filepath.Join(dir, name)
		sites[i] = rendering.Site{
			Catalog: catalogs[i], Dir: filepath.Join(top, below), MaxBytes: o.Config.Input.MaxBytes,
			// An absolute path would make both sides render the checkout.
			Roots: []string{root, workspace.AbsPath(o.Base.Root())}, Copy: top,
		}
	}
	sites[0].CheckoutCopy = sites[1].Copy
	return sites
}

// copyTo writes each side to its site. It returns the files of the revision that git cannot read.
func (o *Options) copyTo(ctx context.Context, sites [2]rendering.Site) (missing []string, err error) {
	var newMissing []string
	var newErr error
	wait := parallel.Go(func() {
		if merged, isMerged := o.Config.Input.Tree.(*gittree.Tree); isMerged {
			newMissing, newErr = merged.CopyRevision(ctx, sites[1].Copy)
		} else {
			newErr = o.Base.CopyCheckout(ctx, sites[1].Copy)
		}
	})
	missing, oldErr := o.Base.CopyRevision(ctx, sites[0].Copy)
	wait()

	err = errors.Join(oldErr, newErr)
	for _, site := range sites {
		err = errors.Join(err, os.MkdirAll(site.Dir, 0o700), site.RelocateFiles(o.Commands))
	}
	return append(missing, newMissing...), err
}
