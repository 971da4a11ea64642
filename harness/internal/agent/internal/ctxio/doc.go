// Package ctxio makes readers and writers fail once a context has ended, so that a long copy can be cancelled.
package ctxio
