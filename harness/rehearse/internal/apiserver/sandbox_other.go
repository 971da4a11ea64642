//go:build !linux

package apiserver

import (
	"context"
	"errors"
)

func (sandbox) run(context.Context) ([]byte, error) { return nil, errors.ErrUnsupported }
