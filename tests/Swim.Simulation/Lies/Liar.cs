using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.State;
using Swim.Simulation.Network;
using Swim.Simulation.Time;

namespace Swim.Simulation.Lies;

/// <summary>
/// Rewrites the frames that one member sends, and replays them. Each receiver is told something else. The member's own core is honest, and
/// gets the lies back by repair.
/// </summary>
internal sealed class Liar
{
    private static readonly TimeSpan ReplayedWithin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(40);

    private readonly Simulator _cluster;
    private readonly TimeSpan _lastLie;
    private readonly Prng _prng;
    private readonly Forger _forger;
    private readonly JournalLies _journals;
    private readonly int _perMille;
    private readonly HashSet<WorkflowId> _backdated = [];
    private TimeSpan _nextLie;

    /// <summary>Nothing false is sent from <paramref name="silentFrom"/> on.</summary>
    public Liar(Simulator cluster, TimeSpan silentFrom)
    {
        _cluster = cluster;
        _lastLie = silentFrom - ReplayedWithin;
        _prng = cluster.Draw("liar");
        _journals = new JournalLies(_prng);
        _forger = new Forger(_prng, hasPlausibleStamps: cluster.Seed % 3 == 0);
        // Where lies are rare, workflows get far before one meets them.
        _perMille = 150 + _prng.Next(850);
        cluster.World.RewriteMessage = OnWire;
    }

    /// <summary>The index of the member: the first that pushes cells of a workflow, so it owns some. -1 until then.</summary>
    public int Node { get; private set; } = -1;

    /// <summary>The false cells that it has sent.</summary>
    public List<Cell> Told { get; } = [];

    /// <summary>
    /// Returns true if a false definition dates the workflow more than a day back. An owner that has a low-water mark takes such a workflow
    /// for a deleted one and never stores it, while the owners that already have it keep it.
    /// </summary>
    public bool HasBackdated(WorkflowId workflow) => _backdated.Contains(workflow);

    private PeerMessage OnWire(int node, PeerMessage message)
    {
        if (Node < 0 && PeerBatch.PartsOf(message).Any(static part => part is PushCells { Frames: [{ Bucket: not Buckets.System }, ..] }))
        {
            Node = node;
            LieAgain();
        }

        return node == Node ? Rewrite(message) : message;
    }

    // Its own frames are mostly about what it plans itself. The other planners are to be lied to as well.
    private void LieAgain() => _cluster.Post(EventKind.Fault, Node, _prng.Between(TimeSpan.Zero, 2 * Pause), () =>
    {
        if (_cluster.Elapsed >= _lastLie) return;
        if (Held() is [_, ..] held && _prng.Chance(_perMille)) LieBeside(_prng.Pick(held));
        LieAgain();
    });

    private List<Bucket> Held() => _cluster.Nodes[Node].IsUp
        ? [.. _cluster.Nodes[Node].Replica!.Held.Where(static bucket => bucket.Number != Buckets.System && bucket.WorkflowCount > 0)]
        : [];

    private PeerMessage Rewrite(PeerMessage message) => message switch
    {
        PeerBatch batch => batch with { Messages = [.. batch.Messages.Select(Rewrite)] },
        PushCells push => push with { Frames = [.. push.Frames.Select(Rewrite)] },
        GossipCells gossip => gossip with { Rumours = [.. gossip.Rumours.Select(rumour => rumour with { Frame = Rewrite(rumour.Frame) })] },
        RepairCells repair => repair with { Frame = Rewrite(repair.Frame) },
        TermAsks asks when OtherWorkflow() is { } other => asks with { Asks = [.. asks.Asks.Select(ask => _journals.Changed(ask, other))] },
        TermVotes votes when OtherWorkflow() is { } other =>
            votes with { Votes = [.. votes.Votes.Select(vote => _journals.Changed(vote, other))] },
        _ => message,
    };

    // Returns a workflow for a false message to name, or null if the message is to stay true.
    private WorkflowId? OtherWorkflow() =>
        _cluster.Elapsed < _lastLie && _prng.Chance(_perMille / 4) && Told.Count > 0 ? _prng.Pick(Told).Key.Workflow : null;

    private DeltaFrame Rewrite(DeltaFrame frame)
    {
        if (_cluster.Elapsed < _nextLie || _cluster.Elapsed >= _lastLie || frame.Cells.Count == 0 || !_prng.Chance(_perMille)) return frame;
        // Lies cause repair, whose frames would cause more lies.
        _nextLie = _cluster.Elapsed + Pause;
        if (Held().Find(bucket => bucket.Number == frame.Bucket) is not { } home) return frame;
        var victim = _prng.Pick(frame.Cells);
        var lies = Tell(_forger.About(home, victim, NowMs));
        var kept = _prng.Chance(200) ? frame.Cells.Where(cell => cell != victim) : frame.Cells;
        var rewritten = frame with { Cells = Ordered(lies.Concat(kept)) };
        if (lies.Count > 0) Replay(rewritten with { Context = null });
        return rewritten;
    }

    private long NowMs => _cluster.Nodes[Node].Replica!.LastStamp.PhysicalMs;

    private void LieBeside(Bucket bucket)
    {
        var victim = _prng.Pick(_prng.Pick([.. bucket.Workflows]).All.ToList());
        var isOfSystem = _prng.Chance(50);
        var lies = Tell(isOfSystem ? _forger.AboutSystem(victim, NowMs) : _forger.About(bucket, victim, NowMs));
        if (lies.Count > 0) Replay(DeltaFrame.Repair(isOfSystem ? Buckets.System : bucket.Number, Ordered(lies), null));
    }

    private List<Cell> Tell(List<Cell> lies)
    {
        Told.AddRange(lies);
        var dayAgoMs = _cluster.TrueMs - TimeSpan.MillisecondsPerDay;
        _backdated.UnionWith(
            from lie in lies
            where lie.Key.Kind == CellKind.Definition && lie.Timestamp.PhysicalMs > 0 && lie.Timestamp.PhysicalMs < dayAgoMs
            select lie.Key.Workflow);
        return lies;
    }

    private static List<Cell> Ordered(IEnumerable<Cell> cells) =>
        [.. cells.DistinctBy(static cell => cell.Key).OrderBy(static cell => cell.Key)];

    // To any member, whether it owns the bucket or not.
    private void Replay(DeltaFrame frame)
    {
        var bytes = PeerCodec.Encode(new PushCells([frame]));
        foreach (var node in _cluster.Nodes.Where(node => node.Index != Node && _prng.Chance(700)))
        {
            var delay = _prng.Between(TimeSpan.Zero, _prng.Chance(700) ? Pause : ReplayedWithin);
            _cluster.Post(EventKind.Fault, node.Index, delay, () =>
            {
                if (node.IsUp) ((IReceiver)node).OnFrame(Node, bytes);
            });
        }
    }
}
