// Package firstboot generates the files and the script that set up a system container (a host or the workstation) at its first
// boot.
package firstboot
