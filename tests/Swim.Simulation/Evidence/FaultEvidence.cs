using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Checkers;

namespace Swim.Simulation.Evidence;

/// <summary>
/// Tells checkers what the faults did to a particular run, write or attempt. An excuse needs such evidence about its own subject: that a
/// fault happened somewhere is never enough.
/// </summary>
internal sealed class FaultEvidence
{
    private readonly Simulator _cluster;

    public FaultEvidence(Simulator cluster)
    {
        _cluster = cluster;
        Writes = new WriteHistory(cluster);
        Disks = new DiskTracker(cluster, Writes);
        Disruptions = new DisruptionLog(cluster);
        Requests = new RequestLog(cluster);
        Deletions = new DeletionLog(cluster, Writes, Requests);
        Quorums = new QuorumEvidence(cluster, Writes, Disruptions);
        Keys = new KeyLog(cluster);
        foreach (var observer in (IObserver[])[Writes, Disks, Disruptions, Requests, Deletions, Keys])
            cluster.World.Observers.Add(observer);
        cluster.Watchers.AddRange([Disks, Disruptions]);
        cluster.Notices.OnNotice += Writes.OnNotice;
        cluster.Notices.OnNotice += Quorums.OnNotice;
        cluster.Notices.OnNotice += Keys.OnNotice;
    }

    public WriteHistory Writes { get; }

    public DiskTracker Disks { get; }

    public DisruptionLog Disruptions { get; }

    public RequestLog Requests { get; }

    public DeletionLog Deletions { get; }

    public QuorumEvidence Quorums { get; }

    public KeyLog Keys { get; }

    /// <summary>True if no disk has the submissions since that time, and faults have destroyed that many copies.</summary>
    public bool LostAllCopies(WorkflowId workflow, int copies = 1, TimeSpan since = default)
    {
        var submissions = Writes.SubmissionsOf(workflow).Where(write => write.At >= since);
        return submissions.All(static write => write.Disks.Count == 0)
            && submissions.SelectMany(static write => write.LostDisks).Distinct().Count() >= copies;
    }

    /// <summary>True if a disk fault has destroyed the last copy of any write of the run.</summary>
    public bool LostWrites(WorkflowId run) => Writes.OfRun(run).Any(static write => write.IsLost);

    /// <summary>True for a child if disk faults have destroyed every copy of its top-level workflow's definition.</summary>
    public bool LostRootOf(WorkflowId child) => Writes.RootOf(child) is var root && root != child
        && Writes.SubmissionsOf(root).Any() && Writes.SubmissionsOf(root).All(static write => write.IsLost);

    /// <summary>True if a disk fault has destroyed a write that a quorum relied on, so that the run's history may fork.</summary>
    public bool LostQuorum(WorkflowId run)
    {
        var writes = Writes.OfRun(run).ToList();
        var destroyed = writes.Where(static write =>
            write.LostDisks.Count > (write.HadQuorumOfOne ? 0 : 1) || write is { WasRolledBack: true, Disks.Count: > 0 });
        return destroyed.Any(write => write.IsLost || writes.Exists(later => later.Missed.Contains(write) && WasUnreachable(write, later)));

        bool WasUnreachable(TrackedWrite write, TrackedWrite later) =>
            write.Disks.Except(write.LostDisks).Any(node => Disruptions.Affected(node, later.At, later.At));
    }

    /// <summary>True if a node wrote without knowing a relevant earlier write, because a fault kept the two writers apart.</summary>
    public bool WasUninformed(TrackedWrite write, Predicate<TrackedWrite> isRelevant, Disruption kinds = Disruption.AnyFault) =>
        write.Missed.Any(missed => missed.WasDurable && isRelevant(missed)
            && (Disruptions.Affected(write.Node, missed.At, write.At, kinds)
                || Disruptions.Affected(missed.Node, missed.At, write.At, kinds)));

    /// <summary>True if two nodes have changed the run independently during a fault.</summary>
    public bool Diverged(WorkflowId run, Disruption kinds = Disruption.AnyFault) =>
        Writes.OfRun(run).Any(write => WasUninformed(write, missed => Writes.AreOfOneRun(missed.Workflow, run), kinds));

    /// <summary>True if a node that planned or executed the run was disrupted between its first part in it and the last write.</summary>
    public bool WasDisrupted(WorkflowId run, Disruption kinds = Disruption.AnyFault)
    {
        var writes = Writes.OfRun(run).ToList();
        var end = writes.Select(static write => write.At).DefaultIfEmpty().Max();
        return writes.Exists(write => WasDisrupted(write, end, kinds));
    }

    /// <summary>True if the planner or the executor of the attempt was disrupted between its claim and that time.</summary>
    public bool WasDisrupted(AttemptId attempt, TimeSpan until, Disruption kinds = Disruption.AnyFault) =>
        Writes.ClaimOf(attempt) is { } claim && WasDisrupted(claim, until, kinds);

    /// <summary>True if the writer, or the executor that a claim names, was disrupted between the write and that time.</summary>
    public bool WasDisrupted(TrackedWrite write, TimeSpan until, Disruption kinds = Disruption.AnyFault) =>
        write.Executors.Append(write.Node).Any(node => Disruptions.Affected(node, write.At, until, kinds));

    /// <summary>True if a task of the run failed for lack of memory while a node that stores the run was short of it.</summary>
    public bool LackedMemory(WorkflowId run) => Writes.OfRun(run).Any(write => write.RecordsFailure(MemoryShares.NotEnough)
        && write.Disks.Union(write.LostDisks).Append(write.Node)
            .Any(node => Disruptions.Affected(node, write.At, write.At, Disruption.MemoryPressure)));

    /// <summary>Returns the largest error of a clock that has timed one of the run's writes.</summary>
    public long ClockErrorMsOf(WorkflowId run) => Writes.OfRun(run).Select(static write => write.ClockErrorMs).DefaultIfEmpty().Max();

    /// <summary>Uses the excuse for a cell that restamping has changed. Call it only when an invariant appears broken.</summary>
    public bool ExcusesRestamped(Cell? cell) =>
        cell is not null && Writes.Find(cell) is { WasRestamped: true } && _cluster.Excuses.Use(Excuse.Restamped, cell.Key.Workflow);
}
