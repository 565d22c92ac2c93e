using System.Collections.Immutable;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Client.Tests.Flows;

/// <summary>Three state kernels on virtual time, each with a worker in its process. An attempt takes 5 to 50 ms.</summary>
internal sealed class VirtualNodes
{
    public const int Count = 3;

    private readonly Dictionary<int, StateKernel> _alive = [];
    private readonly PriorityQueue<Action, (long Due, long Order)> _events = new();
    private readonly Dictionary<long, Reply> _answers = [];
    private readonly Random _random;
    private readonly VirtualWorker _worker;
    private long _ticks = TimeSpan.TicksPerSecond;
    private long _number;
    private int _alone;

    public VirtualNodes(int seed, VirtualWorker worker, bool decidesAlone = false)
    {
        (_random, _worker) = (new Random(seed), worker);
        for (var node = 1; node <= Count; node++)
        {
            var settings = new ReplicaSettings(IdOf(node), 7)
            {
                Ring = new() { Quiet = TimeSpan.Zero },
                DecideAloneAfter = decidesAlone ? TimeSpan.Zero : null,
            };
            _alive[node] = new StateKernel(IdOf(node), new ReplicaCore(settings, new Prng((ulong)_random.Next())), new SchedulerCore(16));
            After(node, 0, kernel => kernel.Start(Now));
        }

        TellMembers();
        Pass(1_000);
        Assert.IsType<LevelAccepted>(Ask(new RaiseLevelCommand(ClusterVersion.Latest)));
        foreach (var node in Alive) After(node, 0, kernel => kernel.OnWorker(Now, 1, VirtualWorker.Hello($"w{node}")));
        Pass(1_000);
    }

    public IEnumerable<int> Alive => _alive.Keys.Order();

    public int LossPercent { get; set; }

    public int LostMessages { get; private set; }

    private Now Now => new(_ticks, 1_700_000_000_000 + (_ticks / Now.TicksPerMs));

    public Reply Ask(Command command, int? node = null)
    {
        var id = ++_number;
        After(node ?? Alive.First(), 0, kernel => kernel.OnCommand(Now, id, command));
        Pass(400_000, until: () => _answers.ContainsKey(id));
        return _answers[id];
    }

    public void Kill(int node)
    {
        _alive.Remove(node);
        TellMembers();
    }

    /// <summary>Each side takes the other for dead.</summary>
    public void CutOff(int node)
    {
        _alone = node;
        TellMembers();
    }

    public void Heal()
    {
        LossPercent = 0;
        CutOff(0);
    }

    public void Pass(int ms, Func<bool>? until = null)
    {
        var end = _ticks + (ms * Now.TicksPerMs);
        while (_events.TryPeek(out _, out var at) && at.Due <= end)
        {
            _ticks = Math.Max(_ticks, at.Due);
            _events.Dequeue()();
            if (until?.Invoke() == true) return;
        }

        _ticks = end;
    }

    private static NodeId IdOf(int node) => new((ulong)node);

    private bool Reaches(int from, int to) => _alive.ContainsKey(to) && (from == _alone) == (to == _alone);

    private long Ticks(int leastMs, int mostMs) => _random.NextInt64(leastMs * Now.TicksPerMs, mostMs * Now.TicksPerMs);

    private void TellMembers()
    {
        foreach (var node in Alive)
        {
            var members = Enumerable.Range(1, Count).ToImmutableSortedDictionary(IdOf, other => new MemberRecord(
                IdOf(other), 1, 0, Reaches(node, other) ? MemberState.Alive : MemberState.Dead,
                new MemberMeta($"n{other}", $"h{other}", 1, 2, 3, "", 16) { Level = ClusterVersion.Latest }));
            After(node, 0, kernel => kernel.OnMembers(Now, new MembersSnapshot(1, members, 1)));
        }
    }

    private void After(int node, long ticks, Action<StateKernel> input) =>
        _events.Enqueue(() => Give(node, input), (_ticks + ticks, ++_number));

    private void Give(int node, Action<StateKernel> input)
    {
        if (!_alive.TryGetValue(node, out var kernel)) return;
        input(kernel);
        while (kernel.TryTake(out var output)) CarryOut(node, output, kernel.Appended);
    }

    private void CarryOut(int node, Output? output, long appended)
    {
        switch (output)
        {
            case Persist: After(node, Now.TicksPerMs, kernel => kernel.OnPersisted(Now, appended)); break;
            case SendToPeer send: Send(node, (int)send.To.Value, send.Message); break;
            case SetTimer timer: After(node, timer.DueTicks - _ticks, kernel => kernel.OnTimer(Now, timer.Timer)); break;
            case PingWorker: After(node, 0, kernel => kernel.OnWorker(Now, 1, new WorkerHeartbeat())); break;
            case AssignToWorker task when _worker.Run(task) is var end: After(node, Ticks(5, 50), to => to.OnWorker(Now, 1, end)); break;
            case StartTask task: After(node, Ticks(0, 2), to => to.OnTaskFinished(Now, task.Attempt, VirtualWorker.Run(task, Now))); break;
            case Answer answer: _answers[answer.CommandId] = answer.Reply; break;
        }
    }

    private void Send(int from, int to, PeerMessage sent)
    {
        Assert.True(PeerCodec.TryDecode(PeerCodec.Encode(sent), out var message));
        if (_random.Next(100) < LossPercent) LostMessages++;
        else if (Reaches(from, to)) After(to, Now.TicksPerMs / 2, kernel => kernel.OnMessage(Now, IdOf(from), message!));
    }
}
