framework='nsq_to_file of NSQ 1.3.0'
product='A topic goes to a file, which is synced every 500 ms.'
server='4150: ./nsqd --tcp-address 127.0.0.1:{port} --http-address 127.0.0.1:0 --https-address 127.0.0.1:0'
packages=(go github.com/nsqio/nsq@v1.3.0)
# NSQ replaces a dependency, which works only inside its own module.
build=(sh -c 'go build -C "$(go list -m -f {{.Dir}} github.com/nsqio/nsq)" -o "$PWD" ./apps/nsqd ./apps/nsq_to_file ./apps/to_nsq')
send='echo task-{n} | ./to_nsq --nsqd-tcp-address 127.0.0.1:4150 --topic tasks'
command=(./nsq_to_file --nsqd-tcp-address 127.0.0.1:4150 --topic tasks --output-dir 'done' --host-identifier test --sync-interval 500ms)
flags=(--code github.com/nsqio/nsq)
faults=(--allow duplicated --probe 'exec: find done -type f -exec cat {} +') # the output is named like a log
