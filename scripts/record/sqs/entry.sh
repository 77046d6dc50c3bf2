framework='SQS, boto3 1.45.8'
server=sqs
packages=(pip boto3==1.45.8)
setup='python3 ./consumer.py create'
send='python3 ./consumer.py task-{n}'
command=(python3 ./consumer.py)
