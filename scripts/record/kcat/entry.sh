framework='kcat 1.7.1'
product='A consumer group appends to a file, unbuffered.'
broker=kafka
packages=(apt kcat)
command=(sh -c 'exec kcat -u -b localhost:9092 -X auto.offset.reset=earliest -G $QUEUE $QUEUE >>done.txt')
faults=(--allow duplicated)
