framework='Pulsar client 3.13.0 (Python)'
guide=https://github.com/apache/pulsar-client-python/blob/main/pulsar/__init__.py
broker=pulsar
packages=(pip pulsar-client==3.13.0)
command=(python3 ./consumer.py)
