# The cases about which mqlab is wrong today. Remove an entry with its fix.
# says: today's verdict, so that a case cannot get worse unnoticed. unsteady: some runs are right by luck.
# inPlace: the case is right with --sandbox. inSandbox: it is right without. line: today's line, if nothing else is wrong.
# If that line varies, list each, with spaces between them.
# sandbox: the entry that holds with --sandbox, if the mistake differs there.
binary-number-id:
  inPlace: true
  says: USAGE ERROR
  why: A message has no place for a number that is not written in digits.
password-in-settings-file:
  inPlace: true
  says: INCONCLUSIVE
  why: mqlab looks for a password only in requests, variables and .env.
fails-halfway-and-acks:
  says: PASSED
  why: Every message leaves the same half of the work, so only the printed exception rules out SAFE.
rare-work-of-slow-handler:
  says: NOT SAFE
  why: The loss is found, but is explained as work that the probe does not show.
  sandbox:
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
capped-list:
  inPlace: true
  says: NOT SAFE
  why: An entry that leaves the list is taken for lost work.
event-holds-only-row-id:
  unsteady: true
  inPlace: true
  says: INCONCLUSIVE
  why: An event without the message's number cannot be matched with its request.
gap-in-id-counter:
  inPlace: true
  says: NOT SAFE
  why: The counter of IDs is taken for a total of the work.
relay-counts-failures:
  inPlace: true
  says: NOT SAFE
  why: The count of failures is compared as if it were work.
failed-request-is-recorded:
  says: NOT SAFE
  why: The cancelled order is taken for half of the request's work.
  sandbox:
    says: PASSED
    why: mqlab sees that only the failure leaves this state, but does not know what the state means.
running-average:
  inPlace: true
  says: PASSED
  why: The average changes by another amount for each message, so it is not compared.
stock-sells-out:
  inPlace: true
  says: NOT SAFE
  why: A buyer who comes too late is compared with the early buyers of the baseline run.
three-mails-for-one-order:
  inPlace: true
  says: INCONCLUSIVE
  why: Three different requests for a message count as three times the same work.
erase-user-first:
  inPlace: true
  says: PASSED
  why: mqlab sees that sessions stay, but cannot tell to which message they belong.
timeout-restocks-twice:
  inPlace: true
  says: PASSED
  why: mqlab sees that the stock has changed, but cannot tell which fault has done it.
sharded-credit-twice:
  inPlace: true
  says: PASSED
  why: In shards, mqlab only counts the rows of a message.
created-becomes-updated:
  inPlace: true
  says: PASSED
  why: mqlab sees that the event differs, but cannot tell whether that is harmful.
booking-lost-beside-the-probe:
  inPlace: true
  says: PASSED
  why: Beside a probe, a difference elsewhere does not count as a failure.
booking-in-an-unseen-database:
  inPlace: true
  says: PASSED
  why: mqlab reads another database than the program writes, and sees no change there.
stock-right-scarce:
  inSandbox: true
  says: PASSED
  why: The seed resets the stock that all messages share, so their events differ between the references.
stock-right-tls:
  inPlace: true
  says: PASSED
  why: Under TLS, mqlab cannot inject a deadlock.
stock-any-error-is-duplicate-tls:
  unsteady: true
  inPlace: true
  line: 'main.go:93 main.go:110 none'
  why: mqlab can only count encrypted requests, and some messages need more of them than others.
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
crash-loop-on-conflict:
  inPlace: true
  line: none
  why: The program also dies in the run that finds the lines.
charge-changing-body:
  inPlace: true
  line: none
  why: The program also dies in the run that finds the lines.
torn-cursor-crash-loop:
  inPlace: true
  line: none
  why: The program also dies in the run that finds the lines.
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
  inSandbox: true
  line: 'buffer.py:35'
  why: mqlab sees no statement of SQLite, so the first write of the transaction stands in for the repeated one.
one-group-two-tags:
  inSandbox: true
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
timer-books-again:
  inPlace: true
  says: SAFE
  why: The next fault kills the instance whose timer would book again.
timer-counts-ticks:
  inPlace: true
  says: SAFE
  why: The next fault kills the instance whose timer would book again.
retry-mails-whole-batch-fixed:
  inPlace: true
  says: INCONCLUSIVE
  why: The mock's probe shows a job once for each of its mails.
retry-doubles-capped-points:
  line: none
  why: The finding shows the wrong total, but marks none of the steps.
own-api-pop:
  line: none
  why: The request that fetches a job precedes its path, so it has no line.
