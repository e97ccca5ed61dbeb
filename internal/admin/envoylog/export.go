package envoylog

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// lokiLabels is the key of the record that the splitter makes of the labels of a stream in Loki's output.
const lokiLabels = "lokilabels"

// jsonSplitter finds the records in the exports of CloudWatch, Loki and Grafana, and in indented JSON.
type jsonSplitter struct {
	src     io.Reader
	decoder *json.Decoder
	add     func(int, string)
	depth   int

	ahead  []byte // what the decoder has read beyond offset
	offset int64
	line   int // at offset
}

func newJSONSplitter(src io.Reader, add func(int, string)) *jsonSplitter {
	s := &jsonSplitter{src: src, add: add, line: 1}
	s.decoder = json.NewDecoder(s)
	return s
}

func (s *jsonSplitter) Read(p []byte) (int, error) {
	n, err := s.src.Read(p)
	s.ahead = append(s.ahead, p[:n]...)
	return n, err
}

// split reads all top-level values, which are either records or hold lists of them.
func (s *jsonSplitter) split(areRecords bool) error {
	for s.decoder.More() {
		var err error
		if areRecords {
			err = s.record()
		} else {
			err = s.value(true)
		}
		if err != nil {
			return fmt.Errorf("the JSON after line %d is damaged or incomplete: %w", s.line, err)
		}
	}
	if _, err := s.decoder.Token(); !errors.Is(err, io.EOF) {
		return fmt.Errorf("the JSON after line %d is damaged: %w", s.line, err)
	}
	return nil
}

// value reads one value. If it is an array and listsRecords is set, its elements are records.
func (s *jsonSplitter) value(listsRecords bool) error {
	const maxDepth = 8
	s.depth++
	defer func() { s.depth-- }()
	if s.depth > maxDepth {
		return s.decoder.Decode(new(json.RawMessage))
	}
	token, err := s.decoder.Token()
	if token != json.Delim('{') && token != json.Delim('[') {
		return err
	}
	for err == nil && s.decoder.More() {
		switch {
		case token == json.Delim('{'):
			err = s.member()
		case listsRecords:
			err = s.record()
		default:
			err = s.value(false)
		}
	}
	if err == nil {
		_, err = s.decoder.Token()
	}
	return err
}

func (s *jsonSplitter) member() error {
	key, err := s.decoder.Token()
	if err != nil {
		return err
	}
	switch key {
	case "events", "logEvents", "values":
		return s.value(true)
	case "data", "result":
		return s.value(false)
	case "stream":
		var labels json.RawMessage
		err := s.decoder.Decode(&labels)
		if err == nil && bytes.HasPrefix(labels, []byte("{")) {
			s.add(s.line, fmt.Sprintf("{%q:%s}", lokiLabels, labels))
		}
		return err
	}
	return s.decoder.Decode(new(json.RawMessage))
}

func (s *jsonSplitter) record() error {
	var record json.RawMessage
	if err := s.decoder.Decode(&record); err != nil {
		return err
	}
	passed := s.decoder.InputOffset() - s.offset
	s.line += bytes.Count(s.ahead[:passed], []byte("\n"))
	s.ahead = s.ahead[passed:]
	s.offset += passed
	s.add(s.line-bytes.Count(record, []byte("\n")), string(record))
	return nil
}
