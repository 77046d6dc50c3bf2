package fault

import "time"

// BrokerShutdown is a planned restart. Some clients report the broker's notice in another way than a broken connection.
var BrokerShutdown = define(Kind{
	ID:         "broker-shutdown",
	Hazard:     Connection,
	Help:       "RabbitMQ closes the connections of an idle program in order, and stays away for ten seconds",
	Story:      "mqlab makes the broker shut down in order (connection.close), and start again",
	Error:      "the broker had shut down",
	Trouble:    Absence,
	Lasts:      10 * time.Second,
	WhenIdle:   true,
	Survivable: true,
	Recovery:   LongOutage.Recovery,
})
