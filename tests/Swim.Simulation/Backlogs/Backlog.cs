using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Checkers;
using Swim.Simulation.Everything;
using Swim.Simulation.Workers;

namespace Swim.Simulation.Backlogs;

/// <summary>
/// Submits one kind of work while there is no worker, until a limit rejects it. It then checks what a user expects once the workers are
/// back: all accepted work and all that it starts succeeds, and new work is accepted again. No fault excuses a failure.
/// </summary>
internal sealed class Backlog : IChecker, IObserver
{
    // Each bucket takes memory permanently, and a small node has none for all of them.
    private const int BucketsUsed = 64;
    private const int RejectionsMax = 20;
    private const int SubmissionsPerRound = 8;

    private readonly Simulator _cluster;
    private readonly byte[] _document;
    private readonly HashSet<WorkflowId> _expected = [];
    private readonly HashSet<WorkflowId> _finished = [];
    private int _rejections;
    private string? _failure;
    private bool _hasRecovered;

    public Backlog(Simulator cluster, BacklogKind kind, int inputBytes = 24_000)
    {
        (_cluster, Kind, _document, Input) = (cluster, kind, BacklogDocuments.Of(kind), BacklogDocuments.InputOf(inputBytes));
        Caller = new Caller(cluster, $"backlog of {kind}");
    }

    public string Name => "FullNodeEmptiesItself";

    public bool IsEventual => true;

    public BacklogKind Kind { get; }

    public Caller Caller { get; }

    public byte[] Input { get; }

    /// <summary>The number of submissions that were acknowledged.</summary>
    public int Accepted { get; private set; }

    /// <summary>The number of workflows, including steps, whose handler or method has returned.</summary>
    public int Finished => _finished.Count;

    /// <summary>True once the cluster has rejected enough submissions, or has accepted the one method of a flood.</summary>
    public bool IsFilled => _rejections >= RejectionsMax || (Kind == BacklogKind.Flood && Accepted > 0);

    public void Fill(TimeSpan from = default) => Caller.After(from, () => Caller.Repeat(TimeSpan.FromMilliseconds(50), () =>
    {
        for (var left = Kind == BacklogKind.Flood ? 1 : SubmissionsPerRound; left > 0 && !IsFilled; left--) Submit();
        return !IsFilled && Kind != BacklogKind.Flood;
    }));

    /// <summary>Starts a worker, and from then on probes whether new work is accepted.</summary>
    public void StartWorker(BacklogHandlers handlers)
    {
        _cluster.Workers.Add(new SimWorker(_cluster, _cluster.Workers.Count, handlers));
        Caller.Repeat(TimeSpan.FromSeconds(1), () =>
        {
            if (IsDrained()) Caller.Ask(NewProbe(), reply => _hasRecovered |= reply is Submitted);
            return !_hasRecovered;
        });
    }

    /// <summary>Returns a key that looks generated, and so needs no quorum.</summary>
    public string NewKey()
    {
        for (; ; )
        {
            var key = $"{Caller.Prng.NextUInt64():x16}{Caller.Prng.NextUInt64():x16}";
            if (Buckets.BucketOf(WorkflowId.PlaceOf(Caller.Namespace, key)) < BucketsUsed) return key;
        }
    }

    public SubmitCommand NewSubmission(byte[] document, ReadOnlyMemory<byte> input)
    {
        var key = NewKey();
        return new(WorkflowId.FromKey(Caller.Namespace, key, document, input.Span), Caller.Namespace, key, document, input, AckLevel.K);
    }

    public void Expect(WorkflowId id) => _expected.Add(id);

    public void OnFinished(WorkflowId id) => _finished.Add(id);

    public void OnFailed(string what) => _failure ??= what;

    public void OnWriting(int node, Cell cell, Now now)
    {
        if (cell is { Key.Kind: CellKind.Status, Status: { State: TaskState.Failed } status })
            OnFailed($"{cell.Key.Workflow} has failed with {status.Detail.Failure.Code}: {status.Detail.Failure.Message}");
    }

    public string? FindViolation(Simulator cluster)
    {
        if (_failure is not null) return _failure;
        if (!IsFilled) return $"no limit was reached after {Accepted} submissions";
        if (_hasRecovered) return null;
        return $"{_expected.Except(_finished).Count()} of {_expected.Count} accepted workflows haven't finished, {CountOpen()} are open, "
            + $"and workflows take {cluster.UpNodes.Max(static node => node.Replica?.HeldBytes) >> 10} KiB";
    }

    private void Submit()
    {
        var submit = NewSubmission(_document, Input);
        Caller.Ask(submit, reply =>
        {
            if (reply is Refused { Code: "MEMORY_FULL" or "QUEUE_FULL" or "NAMESPACE_LIMIT" or "DISK_FULL" }) _rejections++;
            if (reply is not Submitted) return;
            Accepted++;
            Expect(submit.Id);
        });
    }

    private SubmitCommand NewProbe() => NewSubmission(BacklogDocuments.Reminder, BacklogDocuments.InputOf(0));

    private bool IsDrained() => IsFilled && _finished.IsSupersetOf(_expected) && CountOpen() == 0;

    // Entities and reminders are meant to stay open.
    private int CountOpen() => (
        from node in _cluster.UpNodes
        from bucket in Enumerable.Range(0, BucketsUsed)
        from cells in node.Replica?.FindInMemory(bucket)?.Workflows ?? []
        where DerivedRun.Of(cells).IsOpen
        where _expected.Contains(cells.Id) || !cells.Definition!.Tasks[0].IsControl
        where cells.Definition!.Tasks[0].Tool != BacklogDocuments.Entity
        select cells.Id).Distinct().Count();
}
