"""Indexes each page view with a bulk request, which Elasticsearch's client sends as a PUT."""

import json
import os
import urllib.request

import rabbit


def handle(view: str) -> None:
    lines = json.dumps({"index": {"_index": "views"}}) + "\n" + json.dumps({"event": view}) + "\n"
    url = f"http://127.0.0.1:{os.environ['PSP_PORT']}/_bulk"
    urllib.request.urlopen(urllib.request.Request(url, lines.encode(), method="PUT"), timeout=10).close()


rabbit.consume(handle)
