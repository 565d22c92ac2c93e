"""dashboard.py ADDRESS FILE: every query of a Grafana dashboard must give a number at that Prometheus, within a minute.

It must do so for the job swim, and for no other.
"""

import json
import math
import sys
import time
import urllib.parse
import urllib.request
from pathlib import Path

address, file = sys.argv[1:]
queries = [target["expr"] for panel in json.loads(Path(file).read_text())["panels"] for target in panel["targets"]]


def has_data(query, job="swim"):
    arguments = urllib.parse.urlencode({"query": query.replace("$__rate_interval", "5m").replace("$job", job)})
    with urllib.request.urlopen(f"http://{address}/api/v1/query?{arguments}", timeout=10) as answer:
        return any(math.isfinite(float(series["value"][1])) for series in json.load(answer)["data"]["result"])


left, end = queries, time.monotonic() + 60
while (left := [query for query in left if not has_data(query)]) and time.monotonic() < end:
    time.sleep(0.5)
if left or not queries:
    sys.exit(f"no data for {left}")
if mixed := [query for query in queries if has_data(query, job="another")]:
    sys.exit(f"these show the data of another job: {mixed}")
print(f"ok: all {len(queries)} queries of the dashboard give data")
