"""Runs the worker. With an argument, creates the queue or adds a job."""

import sys
from pathlib import Path

import boto3

sqs = boto3.resource("sqs")
if sys.argv[1:] == ["create"]:
    sqs.create_queue(QueueName="tasks")
    sys.exit()
queue = sqs.get_queue_by_name(QueueName="tasks")
if sys.argv[1:]:
    queue.send_message(MessageBody=sys.argv[1])
    sys.exit()
while True:
    for message in queue.receive_messages(WaitTimeSeconds=20):
        Path("done", message.body).write_text("")
        message.delete()
