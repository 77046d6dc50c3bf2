package launch

// Inherit takes over the ports at which the programs of a closed launcher have looked for their broker.
//
// Deprecated: use BrokerPorts and ExpectBrokerAt.
func (l *Launcher) Inherit(from *Launcher) { l.ExpectBrokerAt(from.BrokerPorts()) }

// Detour offers a second way to the server that listens on a port. The detour adds a delay, so programs take it
// only after the first bytes of a connection have needed it. That connection is reset.
//
// Deprecated: mqlab's own servers need no detour. Use Lead.
func (f *Fence) Detour(port, to uint16, needed func(greeting []byte) bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.detours == nil {
		f.detours = map[uint16]detour{}
	}
	f.detours[port] = detour{to, needed}
}
