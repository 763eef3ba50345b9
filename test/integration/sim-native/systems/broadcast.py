#!/usr/bin/python3
"""A Maelstrom broadcast node. Without the argument `retry`, it sends each message once, and so loses it in a partition."""

import json
import sys
import threading
import time

lock = threading.Lock()
messages = set()
name, peers = None, []


def send(dest, **body):
    print(json.dumps({"src": name, "dest": dest, "body": body}), flush=True)


def retry():
    while True:
        time.sleep(0.5)
        with lock:
            for peer in peers:
                send(peer, type="gossip", messages=sorted(messages))


if "retry" in sys.argv:
    threading.Thread(target=retry, daemon=True).start()

for line in sys.stdin:
    request = json.loads(line)
    body, response = request["body"], {}
    with lock:
        if body["type"] == "gossip":
            messages.update(body["messages"])
            continue
        if body["type"] == "init":
            name = body["node_id"]
            peers = [node for node in body["node_ids"] if node != name]
        elif body["type"] == "broadcast":
            messages.add(body["message"])
            for peer in peers:
                send(peer, type="gossip", messages=[body["message"]])
        elif body["type"] == "read":
            response["messages"] = sorted(messages)
        send(request["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **response)
