// Package chart draws SVG charts for HTML reports: timelines, stacked bars, strip plots, and scatter plots with fitted lines.
//
// It is separate from package render because it knows nothing about drills. Callers pass labels, semantic colours (Paint) and
// numbers, which are milliseconds unless stated otherwise. Text is not measured.
//
// Horizontal positions are percentages of the width and everything else is in pixels, so that text stays legible on a narrow
// screen. Labels that could overlap are laid out for two widths, and the style sheet shows the layout that fits.
//
// Colours, dashes and dark mode are defined in CSS. Colour alone never carries meaning: bars have fill patterns (include
// Patterns once per page), points have shapes, both have titles, and every chart has a title and a description. This package
// escapes all text.
package chart
