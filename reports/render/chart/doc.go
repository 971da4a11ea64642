// Package chart draws figures as SVG for an HTML page: a timeline, bars that add up, dots
// over a line, and clouds of points with the lines computed through them.
// This package is for firedrill's own use.
//
// It is apart from render because it knows no drill. It is given names, colours by what they stand for, and numbers, which
// are milliseconds unless a field says otherwise. It measures no text.
//
// Horizontal places are per cent of the width and everything else is in pixels, so that
// letters stay legible on a narrow screen. What must not collide is laid out for two
// widths, and the style sheet shows the one that fits.
//
// Colours, dashes and dark mode are in the style sheet (CSS). No meaning is in a colour
// alone: stretches have patterns (Patterns, once in a page), points have shapes, every bar
// and point has a title, and every picture a title and a description. All text is escaped
// here.
package chart
