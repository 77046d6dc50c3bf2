framework='franz-go 1.22.4 (Go)'
guide=https://github.com/twmb/franz-go#getting-started
broker=kafka
packages=(go github.com/twmb/franz-go@v1.22.4)
command=(./consumer)
build=(build_go)
