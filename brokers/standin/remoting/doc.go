// Package remoting simulates a RocketMQ 5.4 name server and broker in-process. The server
// speaks the remoting protocol with JSON headers on a single loopback port and keeps all
// state in memory.
//
// An unmodified client of the 4.x protocol can send, pull, commit, send back, and share
// or lock queues, with the same behavior and response codes as on the real broker.
// Unsupported requests, listed in table.go, yield REQUEST_CODE_NOT_SUPPORTED.
//
// Also unsupported: binary header serialization, TLS, filters other than "*" and tags,
// replicas, and creating a topic by sending to it.
package remoting
