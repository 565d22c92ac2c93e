namespace Swim.Core.Runs.Journals;

/// <summary>What a planner has to do for the calls of a run, by their numbers. All of it can be made anew from the cells.</summary>
internal sealed class CallWork
{
    private readonly Dictionary<int, long> _endedMs = [];
    private readonly SortedSet<(long AtMs, int Step)> _ended = [];

    public CallWork(IEnumerable<Step> steps)
    {
        foreach (var step in steps) Touch(step);
    }

    /// <summary>The calls to look at, because they or their children have changed.</summary>
    public SortedSet<int> Touched { get; } = [];

    /// <summary>The calls that are closed, and whose children still run.</summary>
    public HashSet<int> Stopping { get; } = [];

    /// <summary>The calls of workflows that have ended, each with a saga of its own that may still undo steps.</summary>
    public Dictionary<int, ulong> Settling { get; } = [];

    /// <summary>True if no call keeps a run from ending.</summary>
    public bool IsDone => Touched.Count + Stopping.Count + Settling.Count == 0;

    /// <summary>The open calls whose children have ended, the earliest first.</summary>
    public IReadOnlyCollection<(long AtMs, int Step)> Ended => _ended;

    /// <summary>How many inputs the next decision may get. It is null unless the last has left some waiting.</summary>
    public int? InputsMax { get; set; }

    /// <summary>The stopped calls that must finish their cleanup before any call made since their stop starts.</summary>
    public SortedSet<(int ClosedIn, int Step)> Awaited { get; } = [];

    /// <summary>Returns a stopped call that keeps this call from starting, or null.</summary>
    public int? FindBlocker(Step call) => Awaited.Count > 0 && Awaited.Min.ClosedIn <= call.OpenedBy.Number ? Awaited.Min.Step : null;

    /// <summary>The open calls that have not started because of <see cref="Awaited"/>.</summary>
    public SortedDictionary<int, Step> Held { get; } = [];

    /// <summary>Touches the oldest held call if it may start now. Whatever blocks that call also blocks all later ones.</summary>
    public bool TryRelease()
    {
        if (Held.Values.FirstOrDefault() is not { } oldest || FindBlocker(oldest) is not null) return false;
        Touch(oldest);
        return true;
    }

    public void Touch(Step step)
    {
        if (step.Child is null) return;
        Touched.Add(step.Number);
        Stopping.Remove(step.Number);
        Settling.Remove(step.Number);
        Awaited.Remove((step.ClosedIn, step.Number));
        Held.Remove(step.Number);
        if (_endedMs.Remove(step.Number, out var atMs)) _ended.Remove((atMs, step.Number));
    }

    public void NoteEnd(Step step, long atMs)
    {
        _endedMs[step.Number] = atMs;
        _ended.Add((atMs, step.Number));
    }
}
