using System.Collections.Immutable;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;
using Swim.Node.Documents;
using Swim.Node.Grpc;
using Swim.Node.Workers;
using Swim.Node.Workers.Http;

namespace Swim.Node.Startup;

/// <summary>
/// Runs one small workflow on in-memory state machines, without a disk or a network, while the node starts. This makes the JIT compile the
/// code that couldn't be compiled ahead of time, so that the first real workflow doesn't wait for it.
/// </summary>
internal sealed class WarmUp(int nodes, string document, string format)
{
    private const int TimersMax = 1_000;

    private const string Yaml = """
        tasks:
          - { id: a, tool: "builtin:delay", arguments: { ms: 1, value: 1 } }
          - { id: b, tool: "builtin:echo", arguments: { value: "$OUTPUT[a]" } }
        output: $OUTPUT[b]
        """;

    private const string Json = """{"tasks":[{"id":"a","tool":"builtin:echo","arguments":{"value":1}}],"output":"$OUTPUT[a]"}""";

    private static readonly Lazy<Task<V1.Workflow?>> ClusterRun = Once(3, Yaml, "yaml");
    private static readonly Lazy<Task<V1.Workflow?>> SingleNodeRun = Once(1, Json, "json");

    private readonly Dictionary<NodeId, StateKernel> _kernels = [];
    private readonly PriorityQueue<(NodeId Node, NodeTimer Timer), long> _timers = new();
    private long _ticks;
    private Reply? _reply;

    private Now Now => new(_ticks, 1_700_000_000_000 + (_ticks / Now.TicksPerMs));

    /// <summary>Starts the warm-up with three nodes, once per process. The result is the finished workflow.</summary>
    public static Task<V1.Workflow?> RunClusterAsync() => ClusterRun.Value;

    /// <summary>Starts a warm-up without replication and YAML, which a single instance of an application may never need.</summary>
    public static Task<V1.Workflow?> RunSingleNodeAsync() => SingleNodeRun.Value;

    private static Lazy<Task<V1.Workflow?>> Once(int nodes, string document, string format) =>
        new(() => Task.Run(new WarmUp(nodes, document, format).RunAsync));

    private static async Task<AttemptOutcome> RunAsync(StartTask task)
    {
        var completion = new TaskCompletionSource<AttemptOutcome>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var tools = new ToolRunner(allowShell: false, new HttpAccess([]), (_, outcome) => completion.SetResult(outcome));
        tools.Start(task);
        return await completion.Task.ConfigureAwait(false);
    }

    private async Task<V1.Workflow?> RunAsync()
    {
        for (var number = 1UL; _kernels.Count < nodes; number++)
        {
            var node = new NodeId(number);
            _kernels[node] = new StateKernel(node, new ReplicaCore(new ReplicaSettings(node, 1), new Prng(number)), new SchedulerCore(4));
        }

        var meta = new MemberMeta("n", "h", 1, 2, 3, "", 4) { Level = ClusterVersion.Latest };
        var members =
            _kernels.Keys.ToImmutableSortedDictionary(static id => id, id => new MemberRecord(id, 1, 0, MemberState.Alive, meta));
        foreach (var kernel in _kernels.Values)
        {
            kernel.Start(Now);
            kernel.OnMembers(Now, new MembersSnapshot(1, members, 1));
        }

        var definition = CanonicalWorkflow.Write(WorkflowDocument.Read(document, format, new ReaderOptions()).Definition!);
        var id = WorkflowId.FromKey("default", "key", definition, []);
        await SendAsync(new SubmitCommand(id, "default", "key", definition, default, AckLevel.K)).ConfigureAwait(false);
        await SendAsync(new GetCommand("default", id, TimeSpan.FromSeconds(10))).ConfigureAwait(false);
        return _reply is Shown shown ? ProtoMapping.ToProto(shown.View) : null;
    }

    // The command is sent to every node, so that the forwarding code runs too.
    private async Task SendAsync(Command command)
    {
        _reply = null;
        foreach (var kernel in _kernels.Values) kernel.OnCommand(Now, 1, command);
        for (var timers = 0; timers < TimersMax; timers++)
        {
            while (await ExecuteNextOutputAsync().ConfigureAwait(false)) continue;
            if (_reply is not null || !_timers.TryDequeue(out var due, out _ticks)) return;
            _kernels[due.Node].OnTimer(Now, due.Timer);
        }
    }

    // Executes one output of any node. Returns false if there is none.
    private async Task<bool> ExecuteNextOutputAsync()
    {
        foreach (var (node, kernel) in _kernels)
        {
            if (!kernel.TryTake(out var output)) continue;
            switch (output)
            {
                case Persist: kernel.OnPersisted(Now, kernel.Appended); break;
                case SetTimer timer: _timers.Enqueue((node, timer.Timer), timer.DueTicks); break;
                case StartTask task: kernel.OnTaskFinished(Now, task.Attempt, await RunAsync(task).ConfigureAwait(false)); break;
                case Answer answer: _reply = answer.Reply; break;
                case SendToPeer send when PeerCodec.TryDecode(PeerCodec.Encode(send.Message), out var message):
                    _kernels[send.To].OnMessage(Now, node, message!);
                    break;
            }

            return true;
        }

        return false;
    }
}
