"""grpcio against a node with --tls on. Usage: with_token.py PORT ROOT_FILE TOKEN_FILE"""

import pathlib
import sys

import grpc

from harness import DEADLINE_S
from swim.v1 import workflows_pb2, workflows_pb2_grpc

port, root_file, token_file = sys.argv[1:]
root = grpc.ssl_channel_credentials(pathlib.Path(root_file).read_bytes())
token = grpc.access_token_call_credentials(pathlib.Path(token_file).read_text().strip())
DOCUMENT = "tasks: [{id: a, tool: 'builtin:echo', arguments: {value: 1}}]"
DIRECT = [("grpc.enable_http_proxy", 0)]


def expect(case, channel, words):
    workflows = workflows_pb2_grpc.WorkflowsStub(channel)
    try:
        run = workflows.SubmitWorkflow(workflows_pb2.SubmitWorkflowRequest(document=DOCUMENT), timeout=DEADLINE_S)
        said = "by " + workflows.GetWorkflow(workflows_pb2.GetWorkflowRequest(workflow_id=run.workflow_id), timeout=DEADLINE_S).submitted_by
    except grpc.RpcError as refusal:
        said = f"{refusal.code().name} {refusal.details()}"
    if not said.startswith(words):
        sys.exit(f"FAILED grpcio {case}: {said}")
    print(f"ok: grpcio: {case}")


for host in ("localhost", "127.0.0.1"):
    closed = grpc.secure_channel(f"{host}:{port}", grpc.composite_channel_credentials(root, token), DIRECT)
    expect(f"by TLS at {host}", closed, "by foreign")
expect("without a token", grpc.secure_channel(f"127.0.0.1:{port}", root, DIRECT), "UNAUTHENTICATED This needs a token")
expect("in the clear", grpc.insecure_channel(f"127.0.0.1:{port}", DIRECT), "UNAUTHENTICATED This node takes only TLS. Get a token")
