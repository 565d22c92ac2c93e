"""A service for poll.yaml: an export is done when it is asked for the third time. Usage: api.py TOKEN_FILE. Prints its address."""

import collections
import json
import pathlib
import sys
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer

TOKEN = pathlib.Path(sys.argv[1]).read_text().strip()
asked = collections.Counter()


class Exports(BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.answer({"id": self.headers["Idempotency-Key"]})

    def do_GET(self):
        asked[self.path] += 1
        self.answer({"state": "running"} if asked[self.path] < 3 else {"state": "done", "rows": 1200})

    def answer(self, value):
        if self.headers["Authorization"] != f"Bearer {TOKEN}":
            return self.send_error(401)
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(value).encode())


with TCPServer(("127.0.0.1", 0), Exports) as server:
    print(f"http://127.0.0.1:{server.server_address[1]}", flush=True)
    server.serve_forever()
