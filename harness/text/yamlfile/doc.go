// Package yamlfile reads the YAML files that users write for firedrill: cluster.yaml, plans, policies and the configuration
// file. So all of them have the same syntax, limits and errors. It knows none of their keys.
//
// The package is importable only because the harness, the reports and the command all use it.
package yamlfile
