// Package sitetest provides a site.Site for tests. Its fake hosts keep their files in memory, and run no etcd.
package sitetest
