# The cases about which mqlab is wrong today. Remove an entry with its fix.
# says: today's verdict, so that a case cannot get worse unnoticed. unsteady: some runs are right by luck.
pool-drops: &refetches
  why: After a restart of the simulated Kafka broker, the Java client fetches one record for ever.
  says: NOT SAFE
pool-right: *refetches
