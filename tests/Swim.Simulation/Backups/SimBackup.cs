using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Simulation.Nodes;
using Swim.Simulation.Time;

namespace Swim.Simulation.Backups;

/// <summary>One backup through a simulated node, driven as the real node drives it. It is void if that node's process ends.</summary>
internal sealed class SimBackup
{
    private static readonly TimeSpan RefusalPause = TimeSpan.FromMilliseconds(100);

    private readonly Simulator _cluster;
    private readonly SimNode _node;
    private readonly SimProcess _process;
    private readonly BackupRun _run;
    private readonly List<byte> _bytes = [];

    /// <summary>Begins. The node must be up.</summary>
    public SimBackup(Simulator cluster, SimNode node, bool skipsUnreadable = false)
    {
        (_cluster, _node, _process) = (cluster, node, node.Process!);
        BegunTicks = cluster.Timeline.Ticks;
        var members = node.Members!.Members.Values.Select(static member => (member.Id, member.Epoch));
        _run = new BackupRun(new BackupHead("simulated", _process.Now.WallMs, [.. members]), skipsUnreadable);
        Ask();
    }

    /// <summary>When it began.</summary>
    public long BegunTicks { get; }

    /// <summary>When its first pass had read every bucket; null before.</summary>
    public long? FirstPassTicks { get; private set; }

    public bool IsWhole => _run is { IsOver: true, Failure: null };

    /// <summary>True once it is whole, or never will be.</summary>
    public bool IsOver => _run.IsOver || _process.Life.IsOver;

    public Refused? Failure => _run.Failure;

    public long LeftOut => _run.SkippedWorkflows;

    /// <summary>What it has written so far.</summary>
    public byte[] File => [.. _bytes];

    private void Ask()
    {
        while (_run.TryTakeAsk(out var next))
        {
            var command = next;
            if (command is BackupCommand { SinceMs: > 0 }) FirstPassTicks ??= _cluster.Timeline.Ticks;
            _node.Ask(command, reply => After(reply is Refused ? RefusalPause : TimeSpan.Zero, () => OnReply(command, reply)));
        }
    }

    private void OnReply(Command command, Reply reply)
    {
        _run.OnReply(_process.Now, command, reply);
        _bytes.AddRange(_run.TakeBytes());
        Ask();
    }

    private void After(TimeSpan delay, Action happen) =>
        _cluster.Timeline.After(delay, new SimEvent(EventKind.Client, _node.Index, _process.Life, default, happen));
}
