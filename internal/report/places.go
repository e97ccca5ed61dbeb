package report

import (
	"strconv"
	"strings"
)

// Location is the place of a change or a reason.
func Location(file string, line int, inOld bool) string {
	if line > 0 {
		file += ":" + strconv.Itoa(line)
	}
	if inOld && file != "" {
		return "was " + file
	}
	return file
}

func InRepository(repositoryPath func(string) string, file string) string {
	if repositoryPath == nil || strings.HasPrefix(file, "<") || strings.Contains(file, "://") { // standard input or a live source
		return file
	}
	return repositoryPath(file)
}

// Homepage of the project, and of the pages of its rules.
const Homepage = "https://github.com/edsctl/edsctl"

// RulePage is the address of a rule's page.
func RulePage(id string) string { return Homepage + "/blob/main/docs/rules/" + id + ".md" }
