// Package pulsar simulates Apache Pulsar with an in-process server for the binary
// protocol and the admin REST endpoints that mqlab uses.
//
// To a client, the server behaves like the non-partitioned persistent topics of Pulsar
// 4.2: durable subscriptions of all four types have the same order, redelivery counts and
// error codes. The driver's conformance suite checks both against the same transcripts.
// The server keeps all state in memory, has only the namespace public/default and never
// creates topics automatically.
//
// The server refuses unsupported features with a protocol error and never ignores them
// silently; table.go lists them.
//
// Known differences:
//   - Failover is immediate (activeConsumerFailoverDelayTimeMillis=0).
//   - A silent client is disconnected after 4 s (keepAliveIntervalSeconds=2).
//   - Each topic has a single ledger that never rolls over.
//   - The admin API omits statistics that the driver does not read.
//   - Schemas are stored and returned but never checked for compatibility.
package pulsar
