package edit

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
)

// remark begins the lines that edit puts at the top of the copy in the editor and takes out again.
const remark = "#~ "

// runEditor opens a copy of the file in the user's editor until what is saved may be written, or is given up.
func runEditor(ctx context.Context, r *editing.Request) error {
	if !r.Scope.IsSingle {
		return exit.Usagef("%s: a directory cannot be opened in an editor; give a file or a verb", r.Scope.Name())
	}
	t, err := r.OpenSingle(ctx)
	if err != nil {
		return err
	}
	if t.IsStdin() {
		return exit.Usagef("edit: standard input cannot be opened in an editor")
	}

	dir, err := os.MkdirTemp("", "edsctl-edit-")
	if err != nil {
		return fmt.Errorf("edit: %w", err)
	}
	copyPath := filepath.Join(dir, filepath.Base(t.Name))
	kept, err := editLoop(ctx, r, t, copyPath)
	if kept {
		notChanged := hint.With(fmt.Errorf("%s: not changed", t.Name), "your edits are kept in "+copyPath)
		if err == nil { // given up
			return exit.WithCode(exit.Findings, notChanged)
		}
		return errors.Join(err, notChanged)
	}
	return errors.Join(err, os.RemoveAll(dir))
}

// editLoop lets the user edit; kept tells that the copy holds work that is not in the file.
func editLoop(ctx context.Context, r *editing.Request, t *editing.OpenFile, copyPath string) (kept bool, err error) {
	env := r.Env
	text, remarks := t.Data, ""
	for {
		if err := os.WriteFile(copyPath, append([]byte(remarks), text...), 0o600); err != nil {
			return !bytes.Equal(text, t.Data), fmt.Errorf("edit: %w", fserror.Bare(err))
		}
		if err := openEditor(ctx, env, copyPath); err != nil {
			return copyDiffers(copyPath, t.Data), err
		}
		saved, err := os.ReadFile(copyPath)
		if err != nil {
			return true, fmt.Errorf("edit: %w", fserror.Bare(err))
		}
		saved = withoutRemarks(saved)
		switch {
		case bytes.Equal(saved, t.Data):
			console.PrintLine(env.Stderr, "%s: nothing to change", t.Name)
			return false, nil
		case len(bytes.TrimSpace(saved)) == 0:
			console.PrintLine(env.Stderr, "%s: edit canceled because the saved file was empty", t.Name)
			return false, nil
		case remarks != "" && bytes.Equal(saved, text):
			return true, nil
		}
		text = saved
		judged := r.JudgeText(t, text)
		if judged.Err() != nil {
			remarks = editorRemarks(t, judged.Verdict, text)
			continue
		}
		t.PrintFindings(env.Stderr, slices.Concat(judged.Verdict.Errors, judged.Verdict.Warnings), text)
		// An open editor must not block other edits, so the lock is taken only now. Saving fails if the file has changed.
		unlock, err := output.LockFile(ctx, env, t.Name, env.Scope.Anywhere(t.Name))
		if err == nil {
			err = t.Write(ctx, text, r.DryRun)
			unlock()
		}
		if err == nil {
			judged.Report.Effects = nil // an editor session ends silently unless something is wrong
			t.PrintReport(judged.Report, r.Verbose)
		}
		return err != nil, err
	}
}

// editorRemarks are the reasons for which a text cannot be written, as lines for the top of the copy.
func editorRemarks(t *editing.OpenFile, verdict rewrite.Verdict, text []byte) string {
	var b bytes.Buffer
	b.WriteString("Fix these errors, or save without changes to cancel. These lines will be removed.\n")
	// The lines above the text do not count in the positions.
	t.PrintFindings(&b, verdict.Errors, text)
	if len(verdict.Errors) == 0 {
		console.PrintLine(&b, "error: %s", verdict.Refusal.Reason)
		console.PrintLine(&b, "  hint: if you intend that, cancel, and edit the file with --force")
	}
	lines := strings.SplitAfter(strings.TrimSuffix(b.String(), "\n"), "\n")
	return remark + strings.Join(lines, remark) + "\n"
}

// withoutRemarks takes out the lines that begin with the mark.
func withoutRemarks(text []byte) []byte {
	lines := bytes.SplitAfter(text, []byte("\n"))
	lines = slices.DeleteFunc(lines, func(line []byte) bool { return bytes.HasPrefix(line, []byte(strings.TrimSpace(remark))) })
	return bytes.Join(lines, nil)
}

func copyDiffers(path string, data []byte) bool {
	saved, err := os.ReadFile(path)
	return err != nil || !bytes.Equal(withoutRemarks(saved), data)
}

// openEditor runs the user's editor on a file.
func openEditor(ctx context.Context, env *console.Process, path string) error {
	editor := cmp.Or(env.Getenv("VISUAL"), env.Getenv("EDITOR"), defaultEditor(runtime.GOOS))
	words, err := editorCommand(editor, path, runtime.GOOS)
	if err == nil {
		cmd := exec.CommandContext(ctx, words[0], words[1:]...)
		cmd.Stdin = env.Stdin
		cmd.Stdout = env.Stdout
		cmd.Stderr, _ = console.Unfiltered(env.Stderr).(io.Writer)
		err = cmd.Run()
	}
	if err != nil {
		return hint.With(fmt.Errorf("edit: the editor %q failed: %w", editor, err), "set VISUAL or EDITOR")
	}
	return nil
}

func defaultEditor(goos string) string {
	if goos == "windows" {
		return "notepad"
	}
	return "vi"
}

// editorCommand returns the program and arguments that open path. The editor may include arguments, so it runs in a shell as
// it does for git, except on Windows, which has no sh.
func editorCommand(editor, path, goos string) ([]string, error) {
	if goos != "windows" {
		return []string{"sh", "-c", editor + ` "$@"`, editor, path}, nil
	}
	if _, err := exec.LookPath(editor); err == nil { // an unquoted path, which may have spaces
		return []string{editor, path}, nil
	}
	words, err := cmdline.Split(editor, goos)
	if err != nil {
		return nil, err
	}
	if len(words) == 0 {
		return nil, errors.New("it names no program")
	}
	return append(words, path), nil
}
