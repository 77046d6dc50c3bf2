package moment

// Hidden returns the moment without secrets. A pattern that was saved with a secret still matches.
func (m Moment) Hidden(hide func(string) string) Moment {
	plain := m
	if m.Title != "" {
		m.Title = hide(m.Title)
	}
	if m.Operation != "" {
		m.Operation, m.Within = hide(m.Operation), hide(m.Within)
	}
	if m.Text = hide(m.Text); m.Verb != Send { // a server's address holds no secret
		m.Target = hide(m.Target)
	}
	if m.Text != plain.Text || m.Target != plain.Target {
		m.Plain = &plain
	}
	return m
}
