"""Deletes an SQS message before its work. "sqs.py ORDER" sends an order."""

import json
import os
import sys
from typing import Any
from urllib.request import Request, urlopen

from shop import finish


def call(action: str, **parameters: object) -> Any:
    headers = {
        "X-Amz-Target": f"AmazonSQS.{action}",
        "Content-Type": "application/x-amz-json-1.0",
        "Authorization": "AWS4-HMAC-SHA256 Credential=dummy/20260101/us-east-1/sqs/aws4_request",
    }
    with urlopen(
        Request(f"http://127.0.0.1:{os.environ['DB_PORT']}", json.dumps(parameters).encode(), headers)
    ) as answer:
        return json.loads(answer.read() or "{}")


url = call("CreateQueue", QueueName="orders")["QueueUrl"]
if sys.argv[1:]:
    call("SendMessage", QueueUrl=url, MessageBody=sys.argv[1])
    sys.exit()

while True:
    for message in call("ReceiveMessage", QueueUrl=url, WaitTimeSeconds=20).get("Messages", []):
        call("DeleteMessage", QueueUrl=url, ReceiptHandle=message["ReceiptHandle"])
        finish(message["Body"])
