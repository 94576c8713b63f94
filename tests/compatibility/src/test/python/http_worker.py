"""A queue worker over HTTP. Its database is a file, and is down while the file is missing.

Arguments: the URL of the queue, the topic, the file.
"""

import http.client
import json
import os
import sys
import time
import urllib.request

queue, topic, database = sys.argv[1:]
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def post(path, body):
    with opener.open(f"{queue}/{path}", json.dumps(body).encode(), timeout=60) as response:
        return json.load(response)


def store(jobs):
    try:
        file = os.open(database, os.O_WRONLY | os.O_APPEND)
    except FileNotFoundError:
        return "release"
    os.write(file, "".join(f"python {job['key']} {job['offset']}\n" for job in jobs).encode())
    os.close(file)
    return "accept"


while True:
    try:
        received = post(f"receive?topic={topic}&wait=20s&limit=10", {})["records"]
        if received:
            action = store(received)
            post(action, {"receipts": [job["receipt"] for job in received]})
            print(action, flush=True)
    except (OSError, http.client.HTTPException) as error:
        print(error, flush=True)
        time.sleep(0.2)
