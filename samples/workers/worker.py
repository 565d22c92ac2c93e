"""The shop's tasks as a worker in Python: python3 worker.py HOST:PORT [HOST:PORT ...]"""
import asyncio, itertools, json, os, pathlib, signal, sys, time, uuid
from typing import Any, Callable
import grpc
from swim.v1 import workers_pb2 as pb, workers_pb2_grpc as rpc

class Permanent(Exception):
    """A failure that is not tried again; its arguments are code and message."""

async def charge(args: dict[str, Any], task: pb.Assignment, say: Callable[..., None]) -> str:
    say(log={"text": f"Charging {args['amount']}"})
    if args["card"] == "declined": raise Permanent("CARD_DECLINED", "The card was declined.")
    say(progress={"fraction": 0.5, "message": "waiting for the bank"})
    entry = pathlib.Path(os.environ.get("LEDGER", "ledger"), f"{task.idempotency_key}.charge")
    entry.parent.mkdir(exist_ok=True)
    if not entry.exists(): entry.write_text(f"{args['amount']} charged by process {os.getpid()}\n")
    while entry.with_name("hold").exists(): await asyncio.sleep(0.1)
    return f"receipt-{task.idempotency_key}"

async def reserve(args: dict[str, Any], *_: object) -> dict[str, Any]: return args
async def ship(args: dict[str, Any], *_: object) -> str: return f"parcel-{args['item']}"
async def mail(args: dict[str, Any], *_: object) -> str: return f"To {args['to']}: {args['tracking']} is on its way."

HANDLERS: dict[str, Callable[..., Any]] = {"charge": charge, "reserve": reserve, "ship": ship, "mail": mail}
POOL = {"name": "shop", "slots": 8, "tasks": [{"name": name, "attempts": 5, "timeout_ms": 600_000} for name in HANDLERS]}
WORKER_ID = os.environ.get("SWIM_WORKER_ID") or f"python-{uuid.uuid4().hex[:8]}"
SERVERS = sys.argv[1:] or [os.environ.get("SWIM_WORKER_NODE") or "127.0.0.1:7400"]
attempts: dict[str, asyncio.Task[str]] = {}  # by token, until the node releases them
leases: dict[str, asyncio.TimerHandle] = {}  # by token; "" is the lease of all
stopping = asyncio.Event()
outbox: asyncio.Queue[pb.WorkerMessage] = asyncio.Queue()

def send(token: str, **kind: Any) -> None: outbox.put_nowait(pb.WorkerMessage(token=token, **kind))

def lease(token: str, seconds: float) -> None:
    if token in leases: leases[token].cancel()
    leases[token] = asyncio.get_running_loop().call_later(seconds, lambda: [a.cancel() for t, a in attempts.items() if token in ("", t)])

async def run(token: str, task: pb.Assignment) -> str:
    output = await HANDLERS[task.tool.split(":")[1]](json.loads(task.arguments_json), task, lambda **kind: send(token, **kind))
    if len(text := json.dumps(output)) > 6 << 20: raise Permanent("RESULT_TOO_LARGE", "An output can have 2 MiB.")
    return text

def report(token: str, ended: asyncio.Task[str]) -> None:
    if ended.cancelled(): send(token, stopped=True)
    elif (error := ended.exception()) is None: send(token, output_json=ended.result())
    elif isinstance(error, Permanent): send(token, failure={"code": error.args[0], "message": error.args[1], "permanent": True})
    else: send(token, failure={"code": type(error).__name__, "message": str(error)})

def receive(message: pb.NodeMessage) -> None:
    token, kind = message.token, message.WhichOneof("kind")
    if kind == "ping":
        send("", **{"drain" if stopping.is_set() and not message.ping.drained else "heartbeat": True})
        lease("", message.ping.lease_ms / 1000)
    if kind == "assignment":
        attempts[token] = asyncio.create_task(run(token, message.assignment))
        attempts[token].add_done_callback(lambda ended: report(token, ended))
    if until := message.lease_until_unix_ms or message.assignment.lease_until_unix_ms: lease(token, until / 1000 - time.time())
    if kind in ("cancel", "release") and token in attempts: attempts[token].cancel()
    if kind == "release": attempts.pop(token, None), leases.pop(token, None)

async def write(call: grpc.aio.StreamStreamCall) -> None:
    await call.write(pb.WorkerMessage(hello={"worker_id": WORKER_ID, "pools": [POOL], "tokens": list(attempts)}))
    for token in [token for token in attempts if attempts[token].done()]: report(token, attempts[token])
    while True: await call.write(await outbox.get())

async def main() -> None:
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stopping.set)
    for server in itertools.takewhile(lambda _: attempts or not stopping.is_set(), itertools.cycle(SERVERS)):
        async with grpc.aio.insecure_channel(server, [("grpc.enable_http_proxy", 0), ("grpc.use_local_subchannel_pool", 1)]) as channel:
            call = rpc.WorkersStub(channel).Connect()
            writer = asyncio.create_task(write(call))
            try:
                while (message := await asyncio.wait_for(call.read(), 4)) and (attempts or not message.ping.drained): receive(message)
            except (grpc.RpcError, asyncio.TimeoutError) as error:
                print(server, error.details() if isinstance(error, grpc.RpcError) else "is silent", file=sys.stderr)
            writer.cancel()
            await asyncio.gather(writer, asyncio.sleep(0.2), return_exceptions=True)

asyncio.run(main())
