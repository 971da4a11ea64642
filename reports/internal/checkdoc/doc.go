// Package checkdoc has the meaning and the remedy of each check and each cause. They come from checks.yaml and causes.yaml,
// from which a test also writes the manual's pages.
package checkdoc
