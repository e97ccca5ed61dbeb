package edit

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestEditorNeedsNoShellOnWindows(t *testing.T) {
	t.Parallel()
	installed := filepath.Join(t.TempDir(), "my editor.exe")
	if err := os.WriteFile(installed, nil, 0o700); err != nil {
		t.Fatal(err)
	}
	for editor, want := range map[string][]string{
		defaultEditor("windows"):             {"notepad", "a.yaml"},
		`"C:\Program Files\code.cmd" --wait`: {`C:\Program Files\code.cmd`, "--wait", "a.yaml"},
		installed:                            {installed, "a.yaml"},
		" ":                                  nil,
		`"code`:                              nil,
	} {
		got, err := editorCommand(editor, "a.yaml", "windows")
		if !slices.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("%s: got %q, %v; want %q", editor, got, err, want)
		}
	}
}
