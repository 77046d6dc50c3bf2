package dbserver

// Redis returns the command of a Redis that listens on a local port and saves nothing.
func Redis(program, port string) []string {
	return []string{program, "--bind", "127.0.0.1", "--port", port, "--save", ""}
}
