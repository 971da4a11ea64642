// Package derived computes the parts of the evidence that follow from its other parts. A drill stores them, and package
// stored adds them to the evidence of older versions.
package derived
