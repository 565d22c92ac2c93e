using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Simulation.Lies;

/// <summary>Makes false cells that decode, from the true ones of a bucket.</summary>
/// <remarks>With <paramref name="hasPlausibleStamps"/>, early stamps are days old instead of decades.</remarks>
internal sealed class Forger(Prng prng, bool hasPlausibleStamps)
{
    private static readonly CellKind[] Kinds = Enum.GetValues<CellKind>();

    /// <summary>One lie about the workflow of <paramref name="victim"/>; it may take several cells, or come to nothing.</summary>
    public List<Cell> About(Bucket bucket, Cell victim, long nowMs)
    {
        if (bucket.Find(victim.Key.Workflow) is not { } cells) return [];
        if (bucket.Find(cells.RootId) is { } root && prng.Chance(root.Definition?.Kind != WorkflowKind.Method ? 20 : 400))
            return Decodable(new JournalLies(prng).About(cells.Definition?.Kind != WorkflowKind.Method ? root : cells), victim, nowMs);
        var all = bucket.Workflows.ToList();
        var lies = new WorkflowLies(prng, cells, all, victim.Dot);
        var other = prng.Pick(prng.Pick(all).All.ToList());
        IEnumerable<Lie> told = prng.Next(16) switch
        {
            0 or 1 => [new(victim.Key, Scrambler.Scramble(victim, prng))],
            2 => [new(victim.Key with { Subkey = Changed(victim.Key.Subkey) }, victim.Payload.ToArray())],
            3 or 4 => [new(other.Key with { Workflow = cells.Id }, other.Payload.ToArray())],
            5 => [new(new CellKey(cells.Id, prng.Pick(Kinds), Changed(victim.Key.Subkey)), AnyPayload(other))],
            6 => lies.Lineage(),
            7 => lies.Children(),
            8 or 9 or 10 => lies.Status(),
            11 => lies.Success(),
            12 => lies.Phase(),
            13 => lies.Retry(),
            _ => new SagaLies(prng, cells, all).Draw(),
        };
        return Decodable(told, victim, nowMs);
    }

    /// <summary>
    /// A false cell of the system bucket. None removes a real member or limits the clients' namespace: every member may do that.
    /// </summary>
    public List<Cell> AboutSystem(Cell model, long nowMs)
    {
        var signed = SystemCells.Encode(new NodeId(prng.Number()), (long)prng.Number());
        Lie lie = prng.Next(4) switch
        {
            0 => new(SystemCells.KeyOfRemoval(new NodeId(prng.Number()), prng.Number()), signed),
            // A higher level would be indistinguishable from a real one, which rightly stops the nodes that don't support it.
            1 => new(SystemCells.KeyOfLevel(Math.Min(prng.CountNear(2), ClusterVersion.Latest)), signed),
            2 => new(model.Key with { Workflow = SystemCells.Id }, model.Payload.ToArray()),
            _ => new(new CellKey(SystemCells.Id, prng.Pick(Kinds), Changed(default)), AnyPayload(model)),
        };
        return Decodable([lie], model, nowMs);
    }

    private byte[] AnyPayload(Cell other) => prng.Chance(500) ? CellPayloads.Empty : Scrambler.Scramble(other, prng);

    private Subkey Changed(Subkey key) => prng.Next(4) switch
    {
        0 => key with { A = (ulong)prng.Next(6) },
        1 => key with { A = prng.Number() },
        2 => key with { B = prng.Number() },
        _ => key with { C = prng.Number() },
    };

    private List<Cell> Decodable(IEnumerable<Lie> lies, Cell model, long nowMs)
    {
        var stamp = StampNear(model, nowMs);
        var node = prng.Chance(100) ? new NodeId(prng.Number()) : model.Node;
        var dot = prng.Chance(30) ? model.Dot with { Seq = prng.Number() } : model.Dot;
        var cells = lies.Select(lie => new Cell(lie.Key, stamp, node, DotOf(lie.Key, dot), lie.Payload));
        return [.. cells.Where(static cell => cell.TryCheck())];
    }

    private static Dot DotOf(CellKey key, Dot other) => key.Kind == CellKind.Result ? new Dot(key.Subkey.B, key.Subkey.C) : other;

    // Of definitions and ends the earliest stamp wins, and of all else the latest.
    private HlcTimestamp StampNear(Cell model, long nowMs) => prng.Next(20) switch
    {
        0 => new HlcTimestamp(prng.Number()),
        1 => HlcTimestamp.From(nowMs + 1_500, ushort.MaxValue),
        < 6 when hasPlausibleStamps => HlcTimestamp.From(nowMs - ((2 + prng.Next(2)) * TimeSpan.MillisecondsPerDay), 0),
        < 6 => new HlcTimestamp((ulong)prng.Next(2)),
        < 9 => model.Timestamp,
        _ => HlcTimestamp.From(nowMs + prng.Next(400), 0),
    };
}

/// <summary>A false cell, as yet without stamp and writer.</summary>
internal sealed record Lie(CellKey Key, byte[] Payload);
