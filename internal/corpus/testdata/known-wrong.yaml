# The cases about which mqlab is wrong today. Remove an entry with its fix.
# says: today's verdict, so that a case cannot get worse unnoticed. unsteady: some runs are right by luck.
{}
