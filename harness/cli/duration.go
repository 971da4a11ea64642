package cli

import (
	"time"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// durationVar is pflag's DurationVar with the syntax of a policy's durations, which includes days.
func durationVar(f *pflag.FlagSet, target *time.Duration, name string, value time.Duration, usage string) {
	*target = value
	f.Var((*durationValue)(target), name, usage)
}

type durationValue time.Duration

// Set accepts a negative duration such as -1s, so that the command can refuse it with the valid range.
func (d *durationValue) Set(text string) error {
	parsed, err := time.ParseDuration(text)
	if err != nil {
		return (*policy.Duration)(d).UnmarshalText([]byte(text))
	}
	*d = durationValue(parsed)
	return nil
}

func (d *durationValue) String() string {
	if *d == 0 {
		return "0" // pflag leaves this default out of the help, but not "0s"
	}
	return time.Duration(*d).String()
}

func (*durationValue) Type() string { return "duration" }
