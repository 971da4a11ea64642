package jobmanifest

import "strings"

// Masker is the part of password.Masker that TeachSecrets uses.
type Masker interface {
	Learn(script string)
	LearnVariables(env []string)
}

// TeachSecrets gives a masker each value of a Secret, and the commands, variables and ConfigMaps that may have passwords.
func (m Manifests) TeachSecrets(masker Masker) {
	for _, c := range m.Containers() {
		command, _ := c.Command()
		masker.Learn(command)
		if c.Script != nil {
			masker.Learn(c.Script.Source.Text())
		}
		masker.LearnVariables(c.Env)
	}
	for _, o := range m.Others {
		for _, value := range o.SecretValues() {
			masker.Learn(value) // the value may be a file that contains several passwords
			masker.LearnVariables([]string{"PASSWORD=" + strings.TrimSpace(value)})
		}
		for _, key := range o.Top.At("data").Keys() {
			masker.Learn(o.Top.At("data", key).Text())
			masker.LearnVariables([]string{key + "=" + o.Top.At("data", key).Text()})
		}
	}
}
