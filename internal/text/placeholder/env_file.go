package placeholder

import "maps"

// MaxEnvFileBytes bounds the size of an EnvFile.
const MaxEnvFileBytes = 1 << 20

// EnvFile is a file of values for placeholders.
type EnvFile struct {
	Name   string
	Values map[string]string
}

// MergeVariables returns the values of all placeholders, or nil without any file or override. A later value replaces an
// earlier one.
func MergeVariables(files []EnvFile, overrides []map[string]string) map[string]string {
	if len(files)+len(overrides) == 0 {
		return nil
	}

	all := map[string]string{}
	for _, file := range files {
		maps.Copy(all, file.Values)
	}
	for _, set := range overrides {
		maps.Copy(all, set)
	}
	return all
}
