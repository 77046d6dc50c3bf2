// Package amqp simulates RabbitMQ with an in-process AMQP 0-9-1 server and the
// management API endpoints that mqlab uses. It includes the plugin for delayed messages.
//
// To a client, the server behaves like the classic and quorum queues of RabbitMQ 3.10:
// message order, redelivered flags and error texts are the same. The probe test checks
// both against the same transcript. The server keeps all state in memory and has a single
// vhost and user.
//
// table.go and arguments.go list the supported features. The server refuses the other
// RabbitMQ features (see NotServed) with 540 NOT_IMPLEMENTED and never ignores them
// silently.
//
// Known differences:
//   - There is no consumer timeout, so x-consumer-timeout has no effect. A test takes its lease from that argument.
//   - A nack counts against x-delivery-limit, as before RabbitMQ 4.3.
//   - Confirms are sent individually, after the message is enqueued.
//   - A wrong password is rejected immediately, not after three seconds.
//   - x-queue-mode, x-queue-version and x-queue-master-locator have no effect.
//   - A classic queue accepts x-queue-leader-locator, as in RabbitMQ 4. Spring AMQP sends it.
//   - Persistence has no effect, because no state outlives the server.
//   - A quorum queue has a single member. Its group size, leader and memory arguments
//     have no effect.
package amqp
