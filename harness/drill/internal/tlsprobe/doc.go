// Package tlsprobe reads the certificates of members and clients, and tries the members' ports without credentials.
package tlsprobe
