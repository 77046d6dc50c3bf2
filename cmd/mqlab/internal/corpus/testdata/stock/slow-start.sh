#!/bin/sh
# Starts like a large service on the JVM.
sleep 11
java -XX:TieredStopAtLevel=1 Migrate && exec "$STOCK"
