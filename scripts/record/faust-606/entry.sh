framework='faust-streaming 0.15.3 (Python)'
report=https://github.com/faust-streaming/faust/issues/606
summary='With `concurrency=2`, a commit passes a message that is still being handled.'
hazard=crash
remedy='configuration: `concurrency=1`. Faust also acknowledges a message whose handler fails, so both tests retry in the handler.'
broker=kafka
packages=(pip faust-streaming==0.15.3 aiokafka==0.14.0 mode-streaming==0.7.1)
command=(python3 ./consumer.py worker --without-web)
