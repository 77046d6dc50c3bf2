# The cases about which mqlab is wrong today. Remove an entry with its fix.
# says: today's verdict, so that a case cannot get worse unnoticed. unsteady: some runs are right by luck.
# line: today's line, if nothing else is wrong. If that line varies, list each, with spaces between them.
fails-halfway-and-acks:
  says: PASSED
  why: Every message leaves the same half of the work, so only the printed exception rules out SAFE.
rare-work-of-slow-handler:
  line: none
  why: The run that finds the lines does not reach rare work.
uncommitted-publish:
  line: none
  why: A publish in a transaction becomes a step only at its commit.
uncommitted-notice:
  line: none
  why: A publish in a transaction becomes a step only at its commit.
uncommitted-in-sqlite:
  line: none
  why: A transaction of SQLite gets its line at its commit.
stale-after-a-batch:
  line: none
  why: The run that finds the lines sends single messages, which take another path than a batch.
own-counter-beside-statistics:
  line: counting_worker.py:29
  why: A request to the queue's server that mentions no job is left out of the path.
failed-request-is-recorded:
  says: PASSED
  why: mqlab sees that only the failure leaves this state, but does not know what the state means.
stock-right-scarce:
  says: PASSED
  why: The seed resets the stock that all messages share, so their events differ between the references.
two-sweepers-take-one-row:
  line: 'sweepers.py:16'
  why: The sweeper's query is not on the path of a message, so it has no line.
twin-sweeper-fast:
  line: none
  why: Only a fault makes the sweeper write, so its statement has no line.
twin-sweeper-slow:
  line: none
  why: Only a fault makes the sweeper write, so its statement has no line.
tally-loop-ends:
  line: none
  why: The thread's statements name no message, so they have no line.
recovery-marks-first:
  line: none
  why: The claim at the start is not on the path of a message, so it has no line.
slow-rare-compaction:
  line: none
  why: The run that finds the lines does not reach rare work.
burst-breaks-account:
  line: none
  why: mqlab sees no query of SQLite, so it cannot find the two handlers of a race that needs no fault.
bulk-ends-at-a-refusal:
  line: none
  why: librdkafka commits from a thread of its own, so the commit has no line.
kafka-commit-covers-the-batch:
  line: 'batch.py:21'
  why: librdkafka commits from a thread of its own, so the write stands in for the commit.
billing-unawaited-send:
  line: 'Billing.java:120'
  why: JPA sends the deletion only at the commit, so the publish stands in for it.
sqs-delete-first:
  line: 'sqs.py:18'
  why: Only one step of the path goes through the helper, so mqlab does not take it for a wrapper.
saga-relay-new-id:
  line: 'saga.py:96'
  why: Only the relay's call of the helper is on the path, so mqlab does not take it for a wrapper.
spring-kafka-default-handler:
  line: 'Orders.java:26'
  why: mqlab cannot see that a library has given up, and names the write that has failed.
buffer-survives-rebalance:
  line: 'buffer.py:35'
  why: mqlab sees no statement of SQLite, so the first write of the transaction stands in for the repeated one.
one-group-two-tags:
  says: INCONCLUSIVE
  why: The references lose messages too, so mqlab only names the different filters.
refund-and-ship:
  says: PASSED
  why: mqlab sees that only a failure writes the refund, but does not know what that row means.
search-bulk:
  says: PASSED
  why: mqlab sees the repeated request, but only the server knows whether it does harm.
receipt-mailed-twice:
  says: PASSED
  why: mqlab sees the two equal mails, but does not know whether they are intended.
placeholder-after-a-crash:
  says: PASSED
  why: mqlab sees that two faults leave the same code, but does not know what it means.
key-not-rotated:
  says: PASSED
  why: The old key is as random as the new one, so mqlab only names the step that it cannot see.
large-object-lost:
  says: PASSED
  why: mqlab reads no large object, so it only names the step that it cannot see.
invalidation-lost:
  says: PASSED
  why: Redis does not store what is published, so mqlab only names the step that it cannot see.
ignored-failure-lacks-its-note:
  says: PASSED
  why: mqlab sees that the order ends as usual, but does not know whether the missing note matters.
retry-doubles-capped-points:
  line: none
  why: The finding shows the wrong total, but marks none of the steps.
own-api-pop:
  line: none
  why: The request that fetches a job precedes its path, so it has no line.
write-behind:
  line: 'write_behind.py:38'
  why: The timer's statement names no message, so the write before it stands in.
refused-for-every-order:
  says: PASSED
  why: mqlab sees that the server refuses the statement, but the program may mean to try an optional write.
usage-log:
  says: PASSED
  why: mqlab cannot tell the records of a file from the lines of a log.
inbox-counts-attempts:
  says: PASSED
  why: A count of deliveries looks like a quantity that was raised twice.
uncommitted-in-wal:
  line: none
  why: A transaction of SQLite gets its line at its commit.
closed-before-commit:
  says: PASSED
  why: A closed connection looks like a rollback, which the program may intend.
closed-before-commit-of-journal:
  says: PASSED
  why: A closed connection looks like a rollback, which the program may intend.
function-rolled-back:
  says: PASSED
  why: The program may intend the rollback, and the function may only read.
claim-without-lock:
  line: 'claim.py:19'
  why: The request that fetches a job precedes its path, so the repeated write stands in.
stock-shares-the-prefix:
  line: none
  why: A request to the queue's server that mentions no job is left out of the path.
second-queue-gets-no-message:
  says: PASSED
  why: No message reaches the defect, so mqlab can only name the queue.
second-group-has-nothing-to-do:
  says: PASSED
  why: No message reaches the defect, so mqlab can only name the group.
