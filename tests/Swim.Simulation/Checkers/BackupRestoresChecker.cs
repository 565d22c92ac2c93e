using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Backups;
using Swim.Simulation.Entities;
using Swim.Simulation.Everything;
using Swim.Simulation.Evidence;
using Swim.Simulation.Methods;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Checkers;

/// <summary>
/// A backup comes about, and is restored into a cluster of its own. That one has every workflow acknowledged before the first pass ended, and
/// starts no task while nodes join it. After the resume each workflow ends as it must, and no task runs that had succeeded before the backup.
/// </summary>
internal sealed class BackupRestoresChecker(Workload work, BackupClient client) : IChecker, IWatcher
{
    private static readonly TimeSpan Paused = TimeSpan.FromSeconds(15);

    // A task that was lost twice may wait ten minutes for its trial.
    private static readonly TimeSpan Within = TimeSpan.FromMinutes(12);

    private readonly Dictionary<(WorkflowId Workflow, int Task), long> _succeededTicks = [];
    private string? _violation;
    private bool _isJudged;
    private long _lastAwayTicks;

    /// <inheritdoc/>
    public string Name => "BackupRestores";

    /// <inheritdoc/>
    public bool IsEventual => true;

    /// <inheritdoc/>
    public void Look(Simulator cluster)
    {
        // That may last until just before the next look.
        if (cluster.IsCut || cluster.Nodes.Any(static node => !node.HasLeft && (!node.IsUp || node.IsPaused)))
            _lastAwayTicks = cluster.Timeline.Ticks + cluster.LookEvery.Ticks;
        foreach (var run in work.Acked)
        {
            // A success that is only in memory has not been shown to anybody, and a restart loses it.
            if (cluster.Owners.Of(run.Id).All(owner => owner.Disk.HangsUntilTicks > cluster.Timeline.Ticks)) continue;
            var states = cluster.Owners.Of(run.Id).Select(owner => Owners.State(owner, run.Id)).ToList();
            foreach (var task in Enumerable.Range(0, run.Expected.Tasks.Count).Where(task => states.All(state => state?[task] == TaskState.Succeeded)))
                _succeededTicks.TryAdd((run.Id, task), cluster.Timeline.Ticks);
        }
    }

    /// <inheritdoc/>
    public string? FindViolation(Simulator cluster)
    {
        if (client.Last is not { IsWhole: true } backup) return $"no backup is whole yet {client.Last?.Failure}";
        if (!_isJudged) (_violation, _isJudged) = (Judge(cluster, backup), true);
        return _violation;
    }

    private static string? FindOpenMethod(Simulator cluster) =>
    (
        from node in cluster.UpNodes
        from cells in node.Replica!.Held.SelectMany(static bucket => bucket.Workflows)
        where cells is { IsOpen: true, Definition.Tasks: [.., { Tool: MethodDocuments.Method }] }

        // A run may wait behind a paused one with the same reusable key.
        where !cells.OwningBucket!.Workflows.Any(static other => other is { IsOpen: true, IsPaused: true })
        select $"the method {cells.Id} has not ended on the new n{node.Index}").FirstOrDefault();

    // An entity continues until it receives this signal. The first one is sent late enough for most chains to continue once more.
    private static void CloseEntities(Simulator cluster)
    {
        var caller = new Caller(cluster, "closing entities");
        caller.Repeat(Paused, () =>
        {
            var open = cluster.UpNodes.SelectMany(static node => node.Replica!.Held).SelectMany(static bucket => bucket.Workflows)
                .Where(static cells => cells is { IsOpen: true, Definition.Name: EntityDocuments.WorkflowName }).ToList();

            // Another entity may be waiting for the reply of one that was paused when the backup was taken.
            foreach (var id in open.Where(static cells => cells.IsPaused).Select(static cells => cells.Id).Distinct().ToList())
                caller.Ask(new PauseCommand(Caller.Namespace, id, false) { RequestId = "after restore" });
            foreach (var id in open.Select(static cells => cells.Id).Distinct().ToList())
                caller.Ask(new SignalCommand(Caller.Namespace, id, EntityDocuments.Close, "after restore", "null"u8.ToArray()));
            return true;
        });
    }

    private string? WhyNotEnded(Simulator cluster, Submission run)
    {
        // Nobody sends events to the restored cluster or resumes its workflows, and it has no workers.
        if (run.Expected is { IsGraph: false, Effects: 0 } || run.Expected.Read.Tasks.Any(static task => task.Need.IsForWorker))
            return null;
        foreach (var owner in cluster.Owners.Of(run.Id))
        {
            if (Owners.Cells(owner, run.Id)?.IsPaused == true || OutputsAreRightChecker.LackedMemory(work, run.Id)) continue;
            if (Owners.State(owner, run.Id) is not { } state || !state.Outcome.IsTerminal()) return $"{run.Id} has not ended on the new n{owner.Index}";
            foreach (var (task, expected) in run.Expected.Tasks.Index())
            {
                var isStopped = state[task] != expected.State && state[task] is TaskState.Cancelled or TaskState.Skipped;
                if (isStopped && Cancellations.IsAllowed(work, run)) continue;
                var output = Encoding.UTF8.GetString((Owners.Cells(owner, run.Id)!.ResultOf(task) ?? default).Span);
                if (state[task] != expected.State || output != expected.Output) return $"task {expected.Id} of {run.Id} is {state[task]} with '{output}'";
            }
        }

        return null;
    }

    private string? Judge(Simulator old, SimBackup backup)
    {
        var prng = old.Draw("restored cluster");
        var restored = new RestoredCluster(old, backup.File, 2 + prng.Next(4), prng.Chance(300) ? 64 << 20 : 1 + prng.Next(30_000));
        var cluster = restored.Simulator;
        // Nothing is to expire before it has been judged.
        cluster.World.Retention = new();
        // The second pass goes by timestamps. With wrong clocks, only what the manual promises is left.
        var promisedTicks = old.Evidence.Disruptions.AffectedAnyNode(TimeSpan.Zero, new(backup.FirstPassTicks!.Value), Disruption.ClockJump)
            ? backup.BegunTicks
            : backup.FirstPassTicks;
        var kept = work.Acked.ToList();
        var promised = kept.Where(run => run.Acked >= AckLevel.K && run.AckedTicks <= promisedTicks).ToList();
        foreach (var node in cluster.Nodes) cluster.StartNode(node.Index, node.Index == 0 ? TimeSpan.Zero : prng.Between(TimeSpan.Zero, Paused / 3));
        var methods = new MethodLedger(cluster, old.MethodWorkers.Count);
        cluster.RunFor(Paused);
        if (promised.Find(run => cluster.Owners.Of(run.Id).Any(owner => Owners.State(owner, run.Id) is null)) is { } lost)
            return $"{lost.Id} was acked before the first pass ended, and an owner in the restored cluster lacks it";
        foreach (var run in kept.Where(run => run.Acked < AckLevel.K && run.AckedTicks <= backup.BegunTicks))
        {
            if (cluster.Owners.Of(run.Id).All(owner => Owners.State(owner, run.Id) is not null)) continue;
            if (_lastAwayTicks < backup.BegunTicks) return $"{run.Id} was acked {run.Acked}, and a backup of all members lacks it";
            old.Excuses.Use(Excuse.BackupLacksWeakAck, run.Id);
        }

        if (restored.Started is [var early, ..]) return $"{early.Attempt} began while the restored cluster was paused";
        if (methods.Executions is [var step, ..]) return $"{step} ran while the restored cluster was paused";
        if (restored.Ask(new ResumeClusterCommand(), prng.Next(cluster.Nodes.Count)) is var reply && reply is not ClusterResumed { WasPaused: true })
            return $"the resume was answered with {reply}";

        foreach (var pause in cluster.Nodes[0].Replica!.PoolPauses)
            restored.Ask(new PoolPausesCommand(pause.Namespace, pause with { IsPaused = false, Rate = "" }));

        CloseEntities(cluster);
        string? Open() => promised.Select(run => WhyNotEnded(cluster, run)).FirstOrDefault(static why => why is not null);
        if (!cluster.RunUntil(() => Open() is null, Within)) return Open();

        // Timers that began on a wrong clock may be an hour late.
        if (old.Skew < Within / 2 && !cluster.RunUntil(() => FindOpenMethod(cluster) is null, Within)) return FindOpenMethod(cluster);
        var again = restored.Started.Find(
            task => _succeededTicks.GetValueOrDefault((task.Attempt.Workflow, task.Attempt.Task), long.MaxValue) <= backup.BegunTicks);
        return again is null ? null : $"{again.Attempt} ran again, although it had succeeded before the backup";
    }
}
