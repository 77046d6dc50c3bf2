# The cases about which mqlab is wrong today. Remove an entry with its fix.
# says: today's verdict, so that a case cannot get worse unnoticed. unsteady: some runs are right by luck.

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

# The cause is wrong.
stock-resurrect-cycle:
  why: No cause names the deletion of the duplicate check.
  says: NOT SAFE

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
