using System.Diagnostics;
using System.Globalization;

namespace Swim.Benchmarks;

/// <summary>
/// Membership of real processes on loopback: how long a newcomer takes to be known to all, and a dead member to be found so by all that are left; what a
/// member costs while nothing happens. The same for each kind of member in one run, so that the machine is the same.
/// </summary>
internal sealed class MembershipBenchmark(string work, IReadOnlyList<AgentKind> kinds)
{
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(180);
    private const double TimesQuicker = 2;
    private const int StartsMax = 3;

    // The runtime compiles a method anew after 30 calls, so what runs once a second keeps its compiler busy for the first minute.
    private static readonly TimeSpan Compiling = TimeSpan.FromSeconds(60);

    /// <summary>The clusters that gave no result, each with the reason.</summary>
    public List<string> Failures { get; } = [];

    /// <summary>Every measure, and how many times quicker the first kind finds the dead than the second.</summary>
    public IReadOnlyList<Measure> Run()
    {
        var measures = new List<Measure>();
        foreach (var (nodes, kills) in new[] { (5, 2), (32, 5) })
        {
            foreach (var kind in kinds) measures.AddRange(Measures(kind, nodes, kills));
            var ids = kinds.Select(kind => Id(nodes, kind, "detected_by_all/p50"));
            var medians = measures.Where(measure => ids.Contains(measure.Id)).Select(static measure => measure.Value).ToList();
            if (medians.Count == 2) measures.Add(new Measure($"membership/n{nodes}/times_quicker", medians[1] / medians[0], "1", Better.Higher, TimesQuicker));
        }

        return measures;
    }

    private List<Measure> Measures(AgentKind kind, int nodes, int kills)
    {
        var agents = new List<AgentProcess>();
        try
        {
            Console.Error.WriteLine($"Measuring {nodes} members of {kind.Name}.");
            // One after another, since members that all start at once on a few cores take each other for dead.
            while (agents.Count < nodes - 1) Add(agents, kind);
            AwaitAllKnown(agents);
            Thread.Sleep(Settle);
            var join = Join(agents, kind);
            var idle = Idle(agents, kind, nodes).ToList();
            var detected = new Distribution([.. Enumerable.Range(0, kills).Select(_ => Detect(agents))]);
            return
            [
                Lower(nodes, kind, "join_from_start", join.FromStart.TotalSeconds, "s"),
                Lower(nodes, kind, "join_from_ready", join.FromReady.TotalSeconds, "s"),
                Lower(nodes, kind, "detected_by_all/p50", detected.At(0.5) / 1000, "s"),
                Lower(nodes, kind, "detected_by_all/max", detected.At(1) / 1000, "s"),
                .. idle,
            ];
        }
        catch (Exception fault) when (fault is TimeoutException or InvalidOperationException or IOException)
        {
            Failures.Add($"{nodes} members of {kind.Name}: {fault.Message}");
            Console.Error.WriteLine(Failures[^1]);
            return [];
        }
        finally
        {
            foreach (var agent in agents) agent.Kill();
            foreach (var agent in agents) agent.Dispose();
        }
    }

    // Until the newcomer knows all and all know it.
    private (TimeSpan FromStart, TimeSpan FromReady) Join(List<AgentProcess> agents, AgentKind kind)
    {
        var newcomer = Add(agents, kind);
        var others = agents.Where(agent => agent != newcomer).ToList();
        AwaitAllKnown(agents);
        var known = Math.Max(newcomer.LastJoin(others.Select(static agent => agent.Name))!.Value, others.Max(agent => agent.LastJoin([newcomer.Name])!.Value));
        return (Stopwatch.GetElapsedTime(newcomer.StartedTicks, known), Stopwatch.GetElapsedTime(Math.Min(newcomer.ReadyTicks, known), known));
    }

    private static IEnumerable<Measure> Idle(List<AgentProcess> agents, AgentKind kind, int nodes)
    {
        Thread.Sleep(Compiling);
        AwaitAllKnown(agents);
        var (membership, all) = (Used(agents, ofMembership: true), Used(agents, ofMembership: false));
        var began = Stopwatch.GetTimestamp();
        Thread.Sleep(Quiet);
        CheckRunning(agents);
        var memberSeconds = Stopwatch.GetElapsedTime(began).TotalSeconds * agents.Count;
        if (kind.Threads.Count > 0) yield return Lower(nodes, kind, "idle_cpu_membership", 1000 * (Used(agents, ofMembership: true) - membership) / memberSeconds, "ms/s");
        yield return Lower(nodes, kind, "idle_cpu", 1000 * (Used(agents, ofMembership: false) - all) / memberSeconds, "ms/s");
        yield return Lower(nodes, kind, "memory", agents.Average(static agent => agent.MegaBytes()), "MB");
    }

    private static double Used(List<AgentProcess> agents, bool ofMembership) => agents.Sum(agent => agent.CpuSeconds(ofMembership));

    private static TimeSpan Detect(List<AgentProcess> agents)
    {
        AwaitAllKnown(agents);
        var victim = agents[^1];
        agents.Remove(victim);
        var killed = Stopwatch.GetTimestamp();
        victim.Dispose();
        Await(agents, agent => agent.FailureOf(victim.Name) is null ? $"has not found {victim.Name} dead" : null);
        var found = agents.Max(agent => agent.FailureOf(victim.Name) ?? Stopwatch.GetTimestamp());
        Thread.Sleep(Settle);
        return Stopwatch.GetElapsedTime(killed, found);
    }

    private AgentProcess Add(List<AgentProcess> agents, AgentKind kind)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"m{agents.Count}");
        var seed = agents.FirstOrDefault()?.Address;
        for (var starts = 1; ; starts++)
        {
            var data = Directory.CreateDirectory(Path.Combine(work, $"{kind.Name}-{Guid.NewGuid():N}")).FullName;
            var agent = new AgentProcess(kind, name, seed, data);
            agents.Add(agent);
            try
            {
                Await(agents, static one => one.Address is null ? "is not ready" : null);
                return agent;
            }
            catch (InvalidOperationException fault) when (agent.ExitCode is not null && starts < StartsMax)
            {
                // A port that was free when it was chosen may have been taken since.
                Console.Error.WriteLine($"{fault.Message}\nIt is started again.");
                agents.Remove(agent);
                agent.Dispose();
            }
        }
    }

    private static void AwaitAllKnown(List<AgentProcess> agents) => Await(agents, agent =>
        agents.Find(other => other != agent && !agent.Knows(other.Name)) is { } missed ? $"does not see {missed.Name} alive" : null);

    // The times that are measured are those of the members' lines, so it need not look often.
    private static void Await(List<AgentProcess> agents, Func<AgentProcess, string?> lackOf)
    {
        for (var began = Stopwatch.GetTimestamp(); ; Thread.Sleep(50))
        {
            CheckRunning(agents);
            var behind = agents.Select(agent => (Agent: agent, Lack: lackOf(agent))).Where(static one => one.Lack is not null).ToList();
            if (behind.Count == 0) return;
            if (Stopwatch.GetElapsedTime(began) < Patience) continue;
            var lacks = string.Join(", ", behind.Select(static one => $"{one.Agent.Name} {one.Lack}"));
            throw new TimeoutException($"After {Patience}, {lacks}. The last lines of the first of them:\n{behind[0].Agent.LastWords}");
        }
    }

    private static void CheckRunning(List<AgentProcess> agents)
    {
        if (agents.Find(static agent => agent.ExitCode is not null) is not { } ended) return;
        throw new InvalidOperationException($"{ended.Name} has exited with code {ended.ExitCode}. Its last lines:\n{ended.LastWords}");
    }

    private static string Id(int nodes, AgentKind kind, string what) => string.Create(CultureInfo.InvariantCulture, $"membership/n{nodes}/{kind.Name}/{what}");

    private static Measure Lower(int nodes, AgentKind kind, string what, double value, string unit) => new(Id(nodes, kind, what), value, unit, Better.Lower);
}
