package snapshot

import (
	"context"
	"errors"
)

// locateRemote finds the file that rclone:REMOTE:PATH means.
func locateRemote(context.Context, string, Query) (*Source, error) {
	return nil, errors.New("find the snapshot: rclone is not supported")
}
