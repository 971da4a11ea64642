// Package buckets serves the S3 buckets of a drill on its workstation.
package buckets
