"""grpcio through a proxy that ends TLS, as a client and as a worker.

Usage: behind_nginx.py HOST:PORT CERTIFICATE_FILE, with a token in $SWIM_TOKEN
"""

import json
import os
import pathlib
import queue
import sys

import grpc

from harness import DEADLINE_S, check, refusal, same
from swim.v1 import workers_pb2, workers_pb2_grpc, workflows_pb2, workflows_pb2_grpc

address, certificate_file = sys.argv[1:]
credentials = grpc.composite_channel_credentials(
    grpc.ssl_channel_credentials(pathlib.Path(certificate_file).read_bytes()),
    grpc.access_token_call_credentials(os.environ["SWIM_TOKEN"]))
channel = grpc.secure_channel(address, credentials, [("grpc.enable_http_proxy", 0)])
workflows = workflows_pb2_grpc.WorkflowsStub(channel)


def submit(tasks):
    request = workflows_pb2.SubmitWorkflowRequest(document=json.dumps({"tasks": tasks}))
    return workflows.SubmitWorkflow(request, timeout=DEADLINE_S).workflow_id


def output_of(workflow_id):
    request = workflows_pb2.GetWorkflowRequest(workflow_id=workflow_id, wait_ms=30_000)
    workflow = workflows.GetWorkflow(request, timeout=DEADLINE_S)
    same(workflow.state, workflows_pb2.WORKFLOW_STATE_SUCCEEDED, "the state")
    return json.loads(workflow.tasks[0].output_json)


def a_workflow_runs():
    same(output_of(submit([{"id": "a", "tool": "builtin:echo", "arguments": {"value": 7}}])), 7, "the output")


def many_faults_are_told():
    tasks = [{"id": f"t{number}", "tool": "builtin:echo", "arguments": {"valeu": 1}, "colour": "red"} for number in range(20)]
    status, error = refusal(lambda: submit(tasks))
    same(status, grpc.StatusCode.INVALID_ARGUMENT, "the status")
    check(len(error.message) > 2048, "the message, which travels twice, is beyond the 4 KiB that nginx takes by default")


def a_worker_gives_a_large_output():
    output, outbox = "x" * 1_500_000, queue.SimpleQueue()
    pool = {"name": "big", "slots": 1, "tasks": [{"name": "give"}]}
    outbox.put(workers_pb2.WorkerMessage(hello={"worker_id": "behind-nginx", "pools": [pool]}))
    stream = workers_pb2_grpc.WorkersStub(channel).Connect(iter(outbox.get, None), timeout=DEADLINE_S)
    workflow_id = submit([{"id": "a", "tool": "big:give"}])
    for message in stream:
        kind = message.WhichOneof("kind")
        if kind == "ping":
            outbox.put(workers_pb2.WorkerMessage(heartbeat=True))
        elif kind == "assignment":
            outbox.put(workers_pb2.WorkerMessage(token=message.token, output_json=json.dumps(output)))
        elif kind == "release":
            break
    outbox.put(None)
    check(output_of(workflow_id) == output, "the output arrives whole")


for case in (a_workflow_runs, many_faults_are_told, a_worker_gives_a_large_output):
    case()
    print(f"ok: grpcio: {case.__name__.replace('_', ' ')}")
