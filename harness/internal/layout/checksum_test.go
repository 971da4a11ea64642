package layout

import "testing"

func TestADocumentCountsIfTheDockerfileMayCopyIt(t *testing.T) {
	for instruction, want := range map[string]bool{
		"RUN echo COPY a":         false,
		"COPY requirements.txt /": true,
		"  add . /srv":            true,
	} {
		t.Chdir(t.TempDir())
		checksumWith := func(requirement string) string {
			write(t, "-- Dockerfile --\nFROM base\n"+instruction+"\n-- requirements.txt --\n"+requirement)
			sum, _, err := Checksums(nil, "c")
			if err != nil {
				t.Fatal(err)
			}
			return sum
		}
		if got := checksumWith("boto3") != checksumWith("etcd3"); got != want {
			t.Errorf("%q: got a changed checksum: %v, want %v", instruction, got, want)
		}
	}
}
