package render

import (
	"strconv"
	"strings"
)

// location is the place of a change or a reason.
func location(file string, line int, inOld bool) string {
	if line > 0 {
		file += ":" + strconv.Itoa(line)
	}
	if inOld && file != "" {
		return "was " + file
	}
	return file
}

func inRepository(repositoryPath func(string) string, file string) string {
	if repositoryPath == nil || strings.HasPrefix(file, "<") || strings.Contains(file, "://") { // standard input or a live source
		return file
	}
	return repositoryPath(file)
}

// homepage of the project, and of the pages of its rules.
const homepage = "https://github.com/edsctl/edsctl"

// rulePage is the address of a rule's page.
func rulePage(id string) string { return homepage + "/blob/main/docs/rules/" + id + ".md" }
