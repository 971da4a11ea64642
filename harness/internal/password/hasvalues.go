package password

// HasValues reports whether a secret itself is remembered. Unlike Learned, it ignores the variables that hold passwords.
func (m *Masker) HasValues() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.values.all)+len(m.short)+len(m.assignments) > 0
}
