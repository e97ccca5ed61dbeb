// Manpages writes a man page for each command of edsctl into a folder. SOURCE_DATE_EPOCH sets their date.
package main

import (
	"log"
	"os"

	"github.com/spf13/cobra/doc"

	"github.com/edsctl/edsctl/internal/cli"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

// version is set by the linker.
var version = "devel"

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: manpages FOLDER")
	}
	if err := write(os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

func write(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	root := cli.NewRoot(&console.Env{Getenv: func(string) string { return "" }})
	root.DisableAutoGenTag = true
	return doc.GenManTree(root, &doc.GenManHeader{Section: "1", Source: "edsctl " + version, Manual: "edsctl manual"}, dir)
}
