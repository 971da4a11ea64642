// Package delay says how much time the machine lost between two moments. It is the only reader of the machine's record that
// decides a verdict, so that a delay excuses a failure only if it falls into the failure's time and can explain it. It reads
// nothing but its arguments.
package delay
