package yamlfile

import (
	"io"

	"go.yaml.in/yaml/v3"
)

// ReadAll is Read for a file with any number of documents.
func ReadAll(file io.Reader) (tops []*yaml.Node, err error) {
	documents, err := readDocuments(file)
	if err != nil {
		return nil, err
	}
	var e expansion
	for _, document := range documents {
		top, err := e.of(document.Content[0])
		if err != nil {
			return nil, err
		}
		tops = append(tops, top)
	}
	return tops, nil
}
