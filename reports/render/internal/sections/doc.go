// Package sections decides which sections a result has, in which order, and in which words.
//
// Each kind of result, such as Drill or Sweep, has a function and a file named after it. The function returns a Result, which
// is plain data. Package render prints any Result as text, Markdown or HTML, and escapes its text.
//
// To show something new, add a Section in the function of its result. No writer needs a change.
package sections
