"""A client of the store in protocol.test.ts. Its last argument selects a defect."""
import json
import os
import socket
import subprocess
import sys
import time

host, port, mode = sys.argv[1:4]
if mode == "missing-module":
    import no_such_module  # noqa: F401
if mode == "banner":
    print("client 1.0 starting", flush=True)
    time.sleep(600)
if mode == "slow":
    time.sleep(0.5)
if mode == "child":
    subprocess.Popen(["sh", "-c", "while :; do sleep 1; done", os.getcwd()])
server = socket.create_connection((host, int(port))).makefile("rw")

for count, line in enumerate(sys.stdin):
    op = json.loads(line)
    print(line.strip(), file=server, flush=True)
    outcome = server.readline().strip()
    is_due = count > 5 and op["f"] == "write" and "progress" not in op["key"]
    if is_due and mode == "slow":
        sys.exit("gave up")
    if is_due and mode in ("hang", "child"):
        time.sleep(600)
    if is_due and mode == "chatty":
        print("some diagnostics", file=sys.stderr)
        print("writing...")
    if mode == "twice":
        outcome += "\n" + outcome
    if mode == "misspelt":
        outcome = outcome.replace('"value"', '"val"')
    if mode == "strings":
        outcome = outcome.replace('"value":1}', '"value":"1"}')
    if mode == "lists":
        outcome = outcome.replace('"value":1}', '"value":[1]}')
    if mode == "ids":
        outcome = json.dumps({"type": "ok", "value": 1 << 60 | os.getpid() << 20 | count})
    # One write, so that the two lines of `twice` arrive before the next operation.
    print(outcome + "\n", end="")
