# The cases about which mqlab is wrong today. Remove an entry with its fix.
# says: today's verdict, so that a case cannot get worse unnoticed. unsteady: some runs are right by luck.

# The faults miss the work.
error-between-bookkeeping:
  why: Errors strike only the first write and the last commit.
  says: SAFE
stock-any-error-is-duplicate:
  why: An error strikes the INSERT only by luck.
  unsteady: true
race-with-binary-ids:
  why: A write without a readable number passes for a metric, so the race is only a condition.
  says: SAFE
race-through-function:
  why: SELECT f(...) FROM counts as a query, and gets no fault.
  says: SAFE
twin-function-from:
  why: SELECT f(...) FROM counts as a query, and gets no fault.
  says: SAFE
deferred-removed-then-sent:
  why: A publish to the tested queue gets no fault. A loss that is found by luck has no precise cause.
  unsteady: true
saga-lost-compensation:
  why: The search keeps 32 crash points, and seldom one between the handler's commits.
  unsteady: true
job-carries-row-id:
  why: A job without the message's number is invisible.
  says: INCONCLUSIVE

# The judge sees only the probe, or guesses when the work is over.
twin-counter:
  why: No probe shows the shared counter.
  says: SAFE
stock-lost-update:
  why: No probe shows the shared counter.
  says: SAFE
billing-no-lock:
  why: No probe shows the shared balance.
twin-sweeper-slow:
  why: The test ends before the sweeper runs.
  says: SAFE
twin-relay-events:
  why: mqlab waits for a relay only if its table is named outbox.
  says: SAFE
twin-relay-outbox:
  why: Each fault waits for the relay in real time, so the test takes over half an hour.
  says: TIME LIMIT
twin-reconciler-alive:
  why: The liveness file keeps the clock from skipping to the reconciler.
  says: NOT SAFE
spool-sets-aside:
  why: A job that is kept in a folder after an error counts as lost.
  says: NOT SAFE

# The condition or the cause is wrong.
stock-right:
  why: A repeated export of traces becomes a condition.
  says: SAFE
  unsteady: true
stock-right-cycle:
  why: A repeated export of traces becomes a condition.
  says: SAFE
  unsteady: true
stock-right-slow-start:
  why: A repeated export of traces becomes a condition.
  unsteady: true
mail-line-by-line:
  why: A repeated mail is not reported, and most faults strike single lines of it.
  says: SAFE
stock-resurrect-cycle:
  why: No cause names the deletion of the duplicate check.
  says: NOT SAFE
saga-double-refund:
  why: The duplicate in the provider's file is not traced to the changing key.
  says: NOT SAFE
saga-relay-new-id:
  why: The cause does not name the relay's new ID.
  says: NOT SAFE

# Many faults strike logins and idle polls, so a test may outlast its limit or miss the work.
saga-right:
  why: A place such as the third COMMIT is counted over all five processes.
  unsteady: true
billing-right:
  why: Faults strike the framework's own statements, and each costs a start of the JVM.
  unsteady: true
billing-requires-new:
  why: Faults strike the framework's own statements, and each costs a start of the JVM.
  unsteady: true
billing-unawaited-send:
  why: Faults strike the framework's own statements, and each costs a start of the JVM.
  unsteady: true

# The case needs an option that mqlab lacks. Its hazard or its cause may lack a word too.
late-failure-undoes-payment:
  why: A test has only one kind of message.
  says: USAGE ERROR
late-failure-undoes-payment-fixed:
  why: A test has only one kind of message.
  says: USAGE ERROR
stock-resurrect:
  why: A test has only one kind of message.
  says: USAGE ERROR
stock-right-next:
  why: A test has only one kind of message.
  says: USAGE ERROR
listener-throws-for-ever:
  why: No hazard makes a readable message fail for ever.
  says: USAGE ERROR
listener-throws-for-ever-fixed:
  why: No hazard makes a readable message fail for ever.
  says: USAGE ERROR
stock-oversell:
  why: A test cannot state an invariant.
  says: USAGE ERROR
