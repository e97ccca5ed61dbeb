package redact

import (
	"strings"
	"sync"
)

// secretWords holds words of which every text with a secret has at least one, by the hash of their first three bytes.
var secretWords = sync.OnceValue(func() *wordTable {
	t := &wordTable{
		words: append(credentialWords(),
			"-bin", "://", "@tcp", "@unix", "basic ", "extensions", "headers", "inline", "pkcs12", "users", "eyj", "curl ", "receive", "rewrite", "send", "sig=", "valid command"),
	}
	for _, word := range t.words {
		t.starts[roll(roll(roll(0, word[0]), word[1]), word[2])] = true
	}
	return t
})

type wordTable struct {
	words  []string
	starts [1 << 15]bool
}

// roll adds a byte to the hash of the last three. The case of a letter makes no difference.
func roll(hash uint, c byte) uint { return (hash<<5 | uint(c&31)) & (1<<15 - 1) }

// mayHaveSecrets rules out most texts in one pass, without a copy.
func mayHaveSecrets[T string | []byte](text T) bool {
	t := secretWords()
	var hash uint
	for i := range len(text) {
		hash = roll(hash, text[i])
		if !t.starts[hash] || i < 2 {
			continue
		}
		rest := text[i-2:]
		for _, word := range t.words {
			if len(rest) >= len(word) && strings.EqualFold(string(rest[:len(word)]), word) {
				return true
			}
		}
	}
	return false
}
