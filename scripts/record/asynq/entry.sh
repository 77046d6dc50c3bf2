framework='Asynq 0.26.0 (Go)'
server=redis
packages=(go github.com/hibiken/asynq@v0.26.0)
send='./consumer task-{n}'
command=(./consumer)
build=(build_go)
