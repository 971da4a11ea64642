package harness

// Occurrence says which of two drills on the same hosts a drill is. The zero value is a drill that has its hosts alone.
type Occurrence string

// The occurrences of a disaster that strikes twice.
const (
	FirstTime  Occurrence = "first"  // the second time follows if this drill holds
	SecondTime Occurrence = "second" // the hosts are as the first recovery left them
)
