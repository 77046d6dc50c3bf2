#!/usr/bin/env bash
# Runs the README's test, and draws its output as docs/pictures/demo.svg. Requires a python3 with pika.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
work=$(mktemp -d -t mqlab.XXXXXX)
trap 'rm -rf "$work"' EXIT
go build -C "$root" -o "$work/bin/mqlab" ./cmd/mqlab
cp "$root/docs/examples/shop/consumer.py" "$work"
cd "$work"

command=$(sed -n 's/^\$ \(mqlab test .*\)/\1/p' "$root/README.md")
code=0
PATH=$work/bin:$PATH bash -c "$command" >output 2>progress || code=$?
[ $code = 1 ] || { cat progress output && echo "the verdict is not NOT SAFE" && exit 1; } >&2

# The picture has the first faults, the defect and the verdict. Three dots stand for the rest.
{
  echo "\$ $command"
  grep -m 4 '^fault ' progress
  printf '...\n\n'
  sed -n '/^LOST /,/^  To fix: /p' output
  echo ...
  tail -1 output
} >lines

# Each line fades in after its predecessor. A viewer without animations shows them all.
awk -v count="$(wc -l <lines)" '
  BEGIN {
    printf "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 980 %d\" xml:space=\"preserve\">\n", 24 + 18 * count
    print "<style>text { font: 13px ui-monospace, Menlo, Consolas, monospace; fill: #d0d7de; white-space: pre; animation: show .2s backwards }"
    print ".bad { fill: #ff7b72; font-weight: bold } .marked { fill: #e3b341 } @keyframes show { from { opacity: 0 } }"
    print "@media (prefers-reduced-motion) { text { animation: none } }</style>"
    print "<rect width=\"100%\" height=\"100%\" rx=\"8\" fill=\"#0d1117\"/>"
  }
  NF {
    class = /^(LOST|NOT SAFE)/ ? "bad" : /^  > |\(left out\)|^  - / ? "marked" : "plain"
    gsub(/&/, "\\&amp;"); gsub(/</, "\\&lt;"); gsub(/>/, "\\&gt;")
    printf "<text x=\"14\" y=\"%d\" class=\"%s\" style=\"animation-delay: %.2fs\">%s</text>\n", 8 + 18 * NR, class, delay, $0
    delay += /^(\$|fault) / ? 0.5 : 0.05
  }
  END { print "</svg>" }' lines >"$root/docs/pictures/demo.svg"
