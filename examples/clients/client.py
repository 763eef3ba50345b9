"""A Dissent client: one JSON operation per line on stdin, one outcome per line on stdout. Adapt `execute` to your service."""
import http.client
import json
import sys
from urllib.parse import quote

METHODS = {"read": "GET", "write": "PUT", "delete": "DELETE"}
server = http.client.HTTPConnection(sys.argv[1], int(sys.argv[2]))


def execute(op):
    is_read = op["f"] == "read"
    body = json.dumps(op["value"]).encode() if op["f"] == "write" else None
    server.request(METHODS[op["f"]], "/kv/" + quote(op["key"], safe=""), body)
    response = server.getresponse()
    text = response.read().decode()
    if response.status in (421, 503):  # Not executed, so another node may be tried.
        return {"type": "fail", "error": text, "retry": True}
    if response.status == 404 and op["f"] != "write":
        return {"type": "ok", "value": None}
    if response.status >= 300:  # It may have taken effect.
        return {"type": "info", "error": text}
    return {"type": "ok", "value": json.loads(text) if is_read else None}


# An exception ends the process: the operation is indeterminate, and Dissent starts another.
for line in sys.stdin:
    print(json.dumps(execute(json.loads(line))), flush=True)
