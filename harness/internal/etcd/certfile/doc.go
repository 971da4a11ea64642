// Package certfile reads and replaces the first certificate of a PEM file, which may also hold a key and a chain.
package certfile
