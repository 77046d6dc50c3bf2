// Package amqp is a stand-in for RabbitMQ: an AMQP 0-9-1 server in this
// process and the one answer of the management API that mqlab asks for.
//
// It behaves as classic and quorum queues of RabbitMQ 3.10 do, as far as a client can
// see: the same messages in the same order with the same redelivered marks,
// the same errors with the same words. The probe test holds it to that: its
// transcript is the same on a real broker. It keeps everything in memory, has
// one vhost and one user.
//
// What it serves stands in table.go and arguments.go. What RabbitMQ serves and
// this server does not, NotServed, it refuses with 540 NOT_IMPLEMENTED and never
// passes over in silence.
//
// Knowingly different: no consumer timeout; confirms come one by one and only
// after the message is in its queue; a wrong password is answered at once
// instead of after three seconds; x-queue-mode,
// x-queue-version and x-queue-master-locator are accepted and make no difference;
// persistence is accepted and means nothing, since nothing outlives the server.
// A quorum queue has a single member. The arguments for its group size, leader
// and memory limits have no effect.
package amqp
