// Package refusal adds to an error the names of the options that cause it. The command line reads them by the error's
// method Options, to name the wrong line of a plan.
package refusal
