# The cases that have a recording, each with the faults that decide its verdict (the values of --only).

# Lost and repeated work, in each kind of store.
readme-example: ['before COMMIT (no. 2)', a truncated message]
asyncio-tasks-process: [before create done]
auto-delete-queue: [before create done]
bulk-drops-the-batch: [always fails]
bullmq-append: [after write ledger.txt]
crash-loop-on-conflict: [before the ack]
erase-user-first: ['before COMMIT (no. 2)']
kafka-commit-covers-the-batch: ['six messages, after the first ack']
maria-ddl-commits: [before INSERT INTO ledger]
mongo-marker-then-inc: [before update accounts]
timeout-restocks-twice: [before the ack]
timer-books-again: [before COMMIT]
stock-lost-update: ['another instance, during steady traffic']
twin-function: [error at SELECT pay]

# Calls and events.
charge-key-per-attempt: [before COMMIT]
created-becomes-updated: [before publish changes, 'six messages, before the first ack']
mail-without-lock: [frozen before a mail]
web-dual-write: [before XADD events, answer lost at XADD events]

# Order, and failures that need no fault.
nack-reorders-key: [error at create]
refund-overtakes-payment: [error at create, message 2 before message 1]
burst-breaks-account: [before the ack]
fails-halfway-and-acks: [before the ack]

# Right programs, whose stores differ after a fault for a good reason.
capped-list: [amid six messages]
charge-right: [before the ack, error at]
event-holds-only-row-id: [before, amid six messages]
failed-request-is-recorded: [error at create]
gap-in-id-counter: [before, error at]
job-carries-row-id: [before, sent twice]
late-failure-undoes-payment-fixed: [error at]
malformed-becomes-a-row: [before the ack, a truncated message]
node-periodic-job: [before the ack, always fails]
put-and-named-key: [before the ack, no answer to, always fails]
relay-counts-failures: [connection cut before publish events, error at]
running-average: [amid six messages]
spool-sets-aside: [error at create]
