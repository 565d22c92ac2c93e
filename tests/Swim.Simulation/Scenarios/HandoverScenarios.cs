using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Faults;
using Swim.Simulation.Network;
using Swim.Simulation.Workers;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Scenarios;

/// <summary>A backlog of limited tasks, while a node joins, every node is restarted in turn, and a node leaves.</summary>
internal static class HandoverScenarios
{
    private const int Workflows = 40;

    // A cluster whose nodes have all just started waits for a lease.
    private static readonly TimeSpan From = TimeSpan.FromSeconds(14);

    /// <summary>As on the command line.</summary>
    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("handover", "limits hold, and pause for at most two seconds, through a join, a rolling deployment and a leave", Routine),
        new("handover-faults", "limits hold when such changes overlap, messages are lost or late, and nodes crash in between", Faulty),
    ];

    private static ScenarioPlan Routine(Prng prng, int nodes)
    {
        var (faults, at) = (new FaultPlan(), From + Seconds(prng, 0, 1));

        // A single node wouldn't found a cluster in time while its other seed is absent.
        if (nodes > 2) faults.Add((TimeSpan.Zero, new AbsentFault(nodes - 1)), (at, new JoinFault(nodes - 1)));
        for (var node = 0; node < nodes && nodes > 1; node++)
        {
            var deploy = new DeployFault(node, Seconds(prng, 0.5, 1.5)) { Down = Seconds(prng, 0.2, 3) };
            faults.Add(at += Seconds(prng, 2.5, 4), deploy);
            at += deploy.Drain + deploy.Down;
        }

        faults.Add(at += Seconds(prng, 2.5, 4), new LeaveFault(prng.Next(nodes)) { StayMin = 1 });
        return Backlog(prng, nodes, faults, at + TimeSpan.FromSeconds(5), boundsPauses: true);
    }

    // There are at most two crashes, because a third could poison a task.
    private static ScenarioPlan Faulty(Prng prng, int nodes)
    {
        var (faults, at, crashes) = (new FaultPlan(), From, 0);
        var conditions = LinkConditions.Calm with
        {
            LostPerMille = prng.Next(40),
            DoubledPerMille = prng.Next(100),
            LatePerMille = prng.Next(100),
            LateMax = Seconds(prng, 0.01, 0.4),
        };
        faults.Add(at, new WeatherFault(conditions, StreamManner.Harsh));
        if (nodes > 2) faults.Add((TimeSpan.Zero, new AbsentFault(nodes - 1)), (at + Seconds(prng, 0, 15), new JoinFault(nodes - 1)));
        faults.Add(at + Seconds(prng, 15, 30), new LeaveFault(prng.Next(nodes)) { StayMin = 2 });
        for (var round = 0; round < 8 && nodes > 1; round++)
        {
            var deploy = new DeployFault(round % nodes, Seconds(prng, 0, 1)) { Down = Seconds(prng, 0.05, 1.5) };
            faults.Add(at += Seconds(prng, nodes > 3 ? 0.2 : 3.5, 5), deploy);
            if (crashes == 2 || !prng.Chance(150)) continue;
            crashes++;

            // The crash hits the node that is stopping, or another one, during the handover.
            var (victim, crashAt) = (prng.Next(nodes), at + deploy.Drain + Seconds(prng, 0, 0.2));
            faults.Add((crashAt, new CrashFault(victim, LosesPower: false)), (crashAt + Seconds(prng, 0.1, 2), new RestartFault(victim)));
        }

        return Backlog(prng, nodes, faults, at + TimeSpan.FromSeconds(5), boundsPauses: false);
    }

    private static ScenarioPlan Backlog(Prng prng, int nodes, FaultPlan faults, TimeSpan until, bool boundsPauses)
    {
        // The names vary, so that the limits have different owners. A node may have only two slots, so the limits allow few tasks.
        var (suffix, hasWorkers) = (prng.Next(1_000), prng.Chance(500));
        (Limit Limit, int MsMax, double StartsPerSecond)[] kinds =
        [
            (new($"short-{suffix}", 1, TimeSpan.Zero, OnLimit.Queue), 600, 3.5),
            (new($"long-{suffix}", (nodes + 2) / 3, TimeSpan.Zero, OnLimit.Queue), 5_000, (nodes + 2) / 3 * 0.5),
            (new($"fast-{suffix}", 2, TimeSpan.FromSeconds(1), OnLimit.Queue), 10, 2),
            (new($"slow-{suffix}", 5, TimeSpan.FromSeconds(5), OnLimit.Queue), 10, 1),
        ];
        var drawn = 0;
        return new ScenarioPlan
        {
            Faults = faults,
            HasInProcessWorkers = hasWorkers,
            Work = new WorkloadPlan(Workflows, From - TimeSpan.FromSeconds(2), From)
            {
                RepeatsPerMille = 0,
                Rewrite = (_, draw) =>
                {
                    // The tasks of each limit last about as long as the faults.
                    var (limit, msMax, startsPerSecond) = kinds[drawn++ % kinds.Length];
                    var tasks = 1 + (int)((until - From).TotalSeconds * startsPerSecond * kinds.Length / Workflows);
                    var run = ScheduledRuns.With(
                        ScheduledRuns.Flat(tasks, () => draw.Next(msMax)), () => new SchedulingSettings { Limits = [limit] });
                    return hasWorkers ? SimPool.Of(run) : run;
                },
            },
            HealAt = until,
            Within = TimeSpan.FromSeconds(600),
            LookEvery = TimeSpan.FromMilliseconds(50),
            Checkers = work =>
            [
                new LimitsHoldChecker(work!) { CountsAssignments = true },
                new LimitsResumeChecker(work!, boundsPauses ? [.. kinds.Select(static kind => kind.Limit)] : [], From),
                new EventuallyTerminalChecker(work!),
            ],
        };
    }

    private static TimeSpan Seconds(Prng prng, double min, double max) =>
        prng.Between(TimeSpan.FromSeconds(min), TimeSpan.FromSeconds(max));
}
