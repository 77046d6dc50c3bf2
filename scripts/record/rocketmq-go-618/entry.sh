framework='RocketMQ client 2.1.0 (Go)'
report=https://github.com/apache/rocketmq-client-go/issues/618
summary='An orderly consumer never retries a failed message, and the next success commits past it.'
hazard=errors
remedy='version 2.1.2'
broker=rocketmq
if [ "$variant" = fixed ]; then version=2.1.2; else version=2.1.0; fi
# The json-iterator that 2.1.0 asks for is too old for Go 1.18 and later.
packages=(go github.com/apache/rocketmq-client-go/v2@v"$version" github.com/json-iterator/go@v1.1.12)
command=(./consumer)
build=(build_go)
