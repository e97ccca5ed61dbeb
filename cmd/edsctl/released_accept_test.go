package main

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsample"
)

// approvedChange is a change to testdata/released/accept/repo, with the arguments that approved it in the release.
type approvedChange struct {
	Name string

	File, Old, New string // every Old in File becomes New
	Remove         string // a file that is deleted
	Submodule      string // a submodule that moves to another commit

	Accept       []string // the arguments that the release printed, which approve the change together
	Alternatives []string // each of these approves it alone
}

// TestReleasedAccept checks that the gate stops each change, and that the released arguments of --accept approve it.
func TestReleasedAccept(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	data, err := os.ReadFile(filepath.Join(releasedDir, "accept", "cases.json"))
	if err != nil {
		t.Fatal(err)
	}
	var changes []approvedChange
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&changes); err != nil {
		t.Fatal(err)
	}
	if len(changes) == 0 {
		t.Fatal("cases.json has no changes")
	}

	for _, change := range testsample.Of(changes, 8, 0, func(c approvedChange) string { return c.Name }) {
		t.Run(change.Name, func(t *testing.T) {
			t.Parallel()
			repo := changedRepo(t, change)
			repo.checkGate(1)
			repo.checkGate(0, change.Accept...)
			repo.checkGate(1, withOtherSubjects(change.Accept)...)
			for _, argument := range change.Alternatives {
				repo.checkGate(0, argument)
			}
		})
	}
}

func withOtherSubjects(arguments []string) (others []string) {
	for _, argument := range arguments {
		others = append(others, argument+"0")
	}
	return others
}

// gateRepo is a temporary git repository.
type gateRepo struct {
	t   *testing.T
	dir string
	env []string
}

// changedRepo commits the released configuration and then makes the change in the checkout.
func changedRepo(t *testing.T, change approvedChange) gateRepo {
	r := gateRepo{t: t, dir: t.TempDir()}
	home := t.TempDir()
	// A git hook that runs the tests sets variables such as GIT_DIR, so the environment is not inherited.
	r.env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + home, "XDG_CONFIG_HOME=" + home, "GIT_CONFIG_NOSYSTEM=1"}
	for _, name := range []string{"GOCOVERDIR", "SYSTEMROOT", "TMPDIR", "TMP"} {
		r.env = append(r.env, name+"="+os.Getenv(name))
	}
	r.must(os.CopyFS(r.dir, os.DirFS(filepath.Join(releasedDir, "accept", "repo"))))
	r.git("init", "--quiet")
	r.git("add", ".")
	if change.Submodule != "" {
		r.pointSubmodule(change.Submodule, strings.Repeat("1", 40))
	}
	r.git("-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--quiet", "--message=base")

	switch {
	case change.Submodule != "":
		r.pointSubmodule(change.Submodule, strings.Repeat("2", 40))
	case change.Remove != "":
		r.must(os.Remove(filepath.Join(r.dir, change.Remove)))
	default:
		name := filepath.Join(r.dir, change.File)
		data, err := os.ReadFile(name)
		r.must(err)
		r.must(os.WriteFile(name, bytes.ReplaceAll(data, []byte(change.Old), []byte(change.New)), 0o600))
	}
	return r
}

func (r gateRepo) pointSubmodule(name, commit string) {
	r.must(os.MkdirAll(filepath.Join(r.dir, name), 0o700))
	r.git("update-index", "--add", "--cacheinfo", "160000,"+commit+","+name)
}

func (r gateRepo) checkGate(wantCode int, accepted ...string) {
	r.t.Helper()
	args := []string{"diff", "--base", "HEAD", "--max-shift", "5%"}
	for _, argument := range accepted {
		args = append(args, "--accept", argument)
	}
	if out, code := r.run("edsctl", args...); code != wantCode {
		r.t.Errorf("edsctl %s: exit code %d, want %d\n%s", strings.Join(args, " "), code, wantCode, out)
	}
}

func (r gateRepo) git(args ...string) {
	r.t.Helper()
	if out, code := r.run("git", args...); code != 0 {
		r.t.Fatalf("git %s: exit code %d\n%s", strings.Join(args, " "), code, out)
	}
}

func (r gateRepo) run(program string, args ...string) (output []byte, exitCode int) {
	r.t.Helper()
	cmd := exec.CommandContext(r.t.Context(), "env", append([]string{program}, args...)...) // env searches the PATH of r.env
	cmd.Dir = r.dir
	cmd.Env = r.env
	output, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		r.t.Fatal(err)
	}
	return output, cmd.ProcessState.ExitCode()
}

func (r gateRepo) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}
