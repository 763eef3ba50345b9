import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import grpc

client_port, peer, primary = sys.argv[1:4]
lock = threading.Lock()


def apply(request, _context):
    key, _, value = request.decode().partition("=")
    with lock:
        if value:
            Path("new").write_text(value)
            os.rename("new", key)
        return Path(key).read_bytes() if Path(key).exists() else b"null"


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            status, body = 200, forward(self.path[1:].encode(), timeout=0.5)
        except grpc.RpcError as error:
            status, body = 500, error.code().name.encode()
        self.send_response(status)
        self.send_header("content-length", len(body))
        self.end_headers()
        self.wfile.write(body)


methods = {"Apply": grpc.unary_unary_rpc_method_handler(apply)}
server = grpc.server(ThreadPoolExecutor(2), [grpc.method_handlers_generic_handler("Store", methods)])
server.add_insecure_port(peer)
server.start()
channel = grpc.insecure_channel(f"ipv4:{primary}")
forward = channel.unary_unary("/Store/Apply")
ThreadingHTTPServer(("127.0.0.1", int(client_port)), Handler).serve_forever()
