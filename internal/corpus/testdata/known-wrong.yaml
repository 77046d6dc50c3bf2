# The cases about which mqlab is wrong today. Remove an entry with its fix.
# says: today's verdict, so that a case cannot get worse unnoticed. unsteady: some runs are right by luck.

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
