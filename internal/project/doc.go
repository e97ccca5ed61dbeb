// Package project says which project a file belongs to, and lists the other files of that project. It reads none of them.
//
// The project is the git work tree around a file, less what is excluded. Outside git, it is the directory of the settings, or else
// the current one. A named file that is excluded or outside it has only the files beside it, and one that git ignores has those too.
// The files above any file count if they load it.
//
// The packages below it lead from the user's paths to linked resources. Start with workspace, which loads the files, and plan,
// which decides what is deployed together.
package project
