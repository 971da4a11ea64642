// Package diagnosis names the mistake that explains a violated drill, the line that made it, and its remedy.
//
// A diagnosis is a pure function of the evidence and the findings, and never changes a verdict. It relies on structured fields,
// on the parsed program calls of each step, and on messages from etcd and its tools. It may quote a command or one of
// firedrill's own messages, but must not base a decision on their text. Only comparedSize does, for a hint.
//
// [Setbacks] applies the same diagnoses to earlier moments of a game day.
//
// # Add a diagnosis
//
//  1. Write a function, and put its row into table.go, before the rows of its consequences. It must say more than the facts
//     do. It takes its line from an effect, a start or an exit, and else from the calls. remedies.go has the rules for its
//     remedy.
//  2. Add a case to scenarios/mistakes_test.go, and record it as harness/README.md says. If a control shows the mistake
//     already, name its cause in scenarios/causes_test.go instead.
//  3. Describe it in ../checkdoc/causes.yaml, with the checks that rule it out, and run `make manual`.
//  4. If a team can make and then correct the mistake, add its ID to a list in setbackstarts.go or setbackcommands.go.
package diagnosis
