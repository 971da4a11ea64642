// Package crontab reads the commands of a cron file, by the rules of Debian's crontab(5).
package crontab
