framework='River 0.51.2 (Go)'
server=postgres
packages=(go github.com/riverqueue/river{,/riverdriver/riverpgxv5}@v0.51.2)
setup='./consumer migrate'
send='./consumer task-{n}'
command=(./consumer)
build=(build_go)
