using Swim.Core.Primitives;
using Swim.Simulation.Faults;

namespace Swim.Simulation.Schedules;

/// <summary>The faults of a run with schedules, and when they excuse what. Times are milliseconds since its start.</summary>
internal sealed class Troubles(Prng prng, int nodes)
{
    /// <summary>Within so long, nodes notice a fault or its end, and agree again.</summary>
    private const long SettleMs = 14_000;

    private const long UsualSkewMs = 100;

    public FaultPlan Faults { get; private set; } = new();

    /// <summary>When anything may be late.</summary>
    public Spells All { get; } = new();

    /// <summary>When it may be that no node fires. The middle of a partition is not among them.</summary>
    public Spells Stalls { get; } = new();

    /// <summary>When several nodes may fire without knowing of each other.</summary>
    public Spells Splits { get; } = new();

    /// <summary>How far a clock may be off.</summary>
    public long SkewMs { get; private set; } = UsualSkewMs;

    /// <summary>How long a command may be on its way during a fault.</summary>
    public long LagMs { get; private set; } = 7_000;

    /// <summary>When the last fault has settled.</summary>
    public long EndMs { get; private set; } = 10_000;

    public Troubles Split(int secondsMin, int secondsMax)
    {
        var ((from, to), order) = (Next(secondsMin, secondsMax), prng.Order(nodes));
        var size = 1 + prng.Next(Math.Max(1, nodes / 2));
        if (nodes > 1) Faults.Split(Time(from), Time(to - from), order[..size], order[size..]);

        // A side finds the nodes that it has lost one by one. Among three or more nodes, only a majority fires after that.
        var noticed = Math.Min(to, from + (nodes * 2_000));
        return Note(from, to, All).Note(from, nodes < 3 ? to : noticed, Splits)
            .Note(from, nodes > 2 && 2 * size == nodes ? to : noticed, Stalls).Note(to, to, Stalls, Splits);
    }

    /// <summary>One node is down. Where most remain, all goes on in time meanwhile.</summary>
    public Troubles Crash(int secondsMin, int secondsMax)
    {
        var (from, to) = Next(secondsMin, secondsMax);
        Down(prng.Next(nodes), from, to);
        return Note(from, nodes < 3 ? to : from, All, Stalls).Note(to, to, All, Stalls);
    }

    /// <summary>All nodes are down. They go one by one, so some go while they wait for an answer.</summary>
    public Troubles Outage(int secondsMin, int secondsMax)
    {
        var (from, to) = Next(secondsMin, secondsMax);
        for (var node = 0; node < nodes; node++) Down(node, from + prng.Next(3_000), to - prng.Next(300));
        return Note(from, to, All, Stalls);
    }

    public Troubles Calm(int seconds)
    {
        EndMs += seconds * 1_000;
        return this;
    }

    /// <summary>One more node starts only now.</summary>
    public Troubles Join(int node)
    {
        var (at, _) = Next(0, 0);
        Faults.Add(Time(at), new RestartFault(node));
        return Note(at, at, All, Stalls, Splits);
    }

    /// <summary>Every kind of fault, in the place of all others.</summary>
    public Troubles Mix(TimeSpan from, TimeSpan until)
    {
        (Faults, SkewMs, LagMs) = (FaultMix.Draw(prng, nodes, from, until), 8_600, (long)(until - from).TotalMilliseconds);
        return Note((long)from.TotalMilliseconds, (long)until.TotalMilliseconds + SkewMs, All, Stalls, Splits);
    }

    /// <summary>Somebody else has planned faults until then. Only the times at which a node is really disrupted excuse anything.</summary>
    public Troubles Observe(Simulator cluster, TimeSpan end)
    {
        const long SkewMsMax = 8_600;
        LagMs = (long)end.TotalMilliseconds;
        EndMs = LagMs + SkewMsMax + SettleMs;
        cluster.Evidence.Disruptions.Disrupted += () =>
        {
            var now = (long)cluster.Elapsed.TotalMilliseconds;
            SkewMs = Math.Min(SkewMsMax, UsualSkewMs + (long)cluster.Skew.TotalMilliseconds);
            var until = Math.Min(EndMs, now + SkewMs + SettleMs);
            foreach (var kind in (Spells[])[All, Stalls, Splits]) kind.Add(Math.Min(now, until), until);
        };
        return this;
    }

    private static TimeSpan Time(long ms) => TimeSpan.FromMilliseconds(ms);

    private (long From, long To) Next(int secondsMin, int secondsMax)
    {
        var from = EndMs + 5_000 + prng.Next(10_000);
        return (from, from + (secondsMin * 1_000) + prng.Next(1 + ((secondsMax - secondsMin) * 1_000)));
    }

    private void Down(int node, long from, long to) =>
        Faults.Add((Time(from), new CrashFault(node, prng.Chance(500))), (Time(to), new RestartFault(node)));

    private Troubles Note(long from, long to, params Spells[] kinds)
    {
        EndMs = to + SettleMs;
        foreach (var kind in kinds) kind.Add(from, EndMs);
        return this;
    }
}
