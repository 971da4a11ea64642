// Package clusterdiff stores the result of the last `firedrill cluster diff`, for `firedrill status`. It connects to no node.
package clusterdiff
