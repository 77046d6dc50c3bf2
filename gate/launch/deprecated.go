package launch

// Inherit takes over the ports at which the programs of a closed launcher have looked for their broker.
//
// Deprecated: use BrokerPorts and ExpectBrokerAt.
func (l *Launcher) Inherit(from *Launcher) { l.ExpectBrokerAt(from.BrokerPorts()) }
