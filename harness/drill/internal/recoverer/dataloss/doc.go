// Package dataloss detects a game day team's wrong moves: commands that destroy the only copy of data that is still needed.
package dataloss
