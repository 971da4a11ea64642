package harness

// Occurrence distinguishes two consecutive drills on the same hosts. The zero value means a single drill.
type Occurrence string

// The occurrences of a disaster that is injected twice.
const (
	FirstTime  Occurrence = "first"  // the second drill follows if this drill passes
	SecondTime Occurrence = "second" // the hosts are as the first recovery left them
)
