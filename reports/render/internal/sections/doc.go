// Package sections decides which sections a result has, in which order, and in which words.
//
// Each kind of result has a file and a function of its name. The function returns a Result, which is plain data. The three
// writers in package render print any Result as text, Markdown or HTML, and escape its text.
//
// To show something new, add a Section in the function of its result. No writer needs a change.
package sections
