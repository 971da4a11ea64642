// Package diagnosis names the mistake that explains a violated drill, the line that made it, and its remedy.
//
// A diagnosis is a pure function over evidence and verdicts, and never changes a verdict. It decides by fields, and by the
// messages of etcd and its tools. It may quote firedrill's own sentences, but never decides by them.
package diagnosis
