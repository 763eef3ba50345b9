"""An in-memory key-value store on PySyncObj, with a bug that docs/quick-start.md finds.

Arguments: CLIENT_ADDRESS PEER_ADDRESS OTHER_PEER_ADDRESS...
"""

import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from pysyncobj import SyncObj, SyncObjConf, SyncObjException, replicated


class Store(SyncObj):
    def __init__(self, address, peers):
        # One batch holds any backlog. With several, PySyncObj 0.3.17 may never repair a
        # follower's log: see pysyncobj-lost-backoff in docs/findings.md.
        conf = SyncObjConf(connectionRetryTime=0.5, appendEntriesBatchSizeBytes=2**30)
        super().__init__(address, peers, conf)
        self.values = {}

    @replicated
    def put(self, key, value):
        self.values[key] = value

    @replicated
    def get(self, key):
        return self.values.get(key)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def do_GET(self):
        self.respond(lambda: store.values.get(self.path))

    def do_PUT(self):
        value = self.rfile.read(int(self.headers["Content-Length"]))
        self.respond(lambda: store.put(self.path, value, sync=True, timeout=2))

    def respond(self, operation):
        try:
            status, body = 200, operation() or b"null"
        except SyncObjException as error:
            status, body = 500, str(error.errorCode).encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


client, peer, *peers = sys.argv[1:]
host, port = client.rsplit(":", 1)
store = Store(peer, peers)
ThreadingHTTPServer((host, int(port)), Handler).serve_forever()
