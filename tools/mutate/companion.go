package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
)

// companionName is the program that runs istiod. It takes far longer than the rest of a script, and few mutants change its input.
const companionName = "edsctl-istio"

// cacheCompanion puts this program first on PATH under the companion's name, if the companion is installed.
func (p project) cacheCompanion() error {
	companion, err := exec.LookPath(companionName)
	if errors.Is(err, exec.ErrNotFound) {
		return nil
	} else if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	dir := filepath.Join(p.work, "companion")
	return errors.Join(
		os.Mkdir(dir, 0o700),
		os.Symlink(companion, replyCache(dir).program()),
		os.Symlink(self, filepath.Join(dir, companionName)),
		os.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH")),
	)
}

// replyCache is a directory with a link to the companion, and its replies.
type replyCache string

func (c replyCache) program() string { return filepath.Join(string(c), "program") }

// serve behaves like the companion, but runs it only once for each input.
func (c replyCache) serve(args []string, in io.Reader, out io.Writer) error {
	request, err := io.ReadAll(in)
	if err != nil {
		return err
	}
	listed, err := c.reply([]string{"variables"}, nil, nil)
	if err != nil {
		return err
	}
	var variables map[string]string
	if err := json.Unmarshal(listed, &variables); err != nil {
		return err
	}
	var env []string
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		if value, ok := os.LookupEnv(name); ok {
			env = append(env, name+"="+value)
		}
	}
	reply, err := c.reply(args, env, request)
	if err != nil {
		return err
	}
	_, err = out.Write(reply)
	return err
}

// reply returns the companion's output. env has the part of the environment that affects it. Failures are not cached.
func (c replyCache) reply(args, env []string, request []byte) ([]byte, error) {
	key := sha256.Sum256(fmt.Appendf(nil, "%q %q %s", args, env, request))
	file := filepath.Join(string(c), fmt.Sprintf("%x", key))
	if reply, err := os.ReadFile(file); err == nil {
		return reply, nil
	}
	cmd := exec.Command(c.program(), args...)
	cmd.Stdin = bytes.NewReader(request)
	cmd.Stderr = os.Stderr
	reply, err := cmd.Output()
	if err != nil {
		return nil, err
	}
	partial := fmt.Sprintf("%s.%d", file, os.Getpid()) // diff translates both sides at once
	if err := os.WriteFile(partial, reply, 0o600); err != nil {
		return nil, err
	}
	return reply, os.Rename(partial, file)
}
