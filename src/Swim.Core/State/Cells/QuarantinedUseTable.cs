using Swim.Core.Primitives;

namespace Swim.Core.State;

/// <summary>
/// Remembers the submission time of each workflow that was recently quarantined, which means that its cells were moved out of the bucket's
/// replicated state. A later submission can have the same ID, and the time tells the two uses of the ID apart.
/// </summary>
/// <remarks>
/// An entry must outlast the messages and commands that were in progress at the quarantine. Its age is counted in ticks of the core's
/// timer instead of by the clock, so that it doesn't expire while the process is suspended with such inputs in its queue.
/// </remarks>
internal sealed class QuarantinedUseTable
{
    /// <summary>An entry is kept for one to two times this many ticks. At ten ticks per second, that is one to two hours.</summary>
    public const int TicksPerGeneration = 36_000;

    private Dictionary<WorkflowId, HlcTimestamp> _newer = [], _older = [];
    private int _ticks;

    public void Add(WorkflowId id, HlcTimestamp created) => _newer[id] = created;

    /// <summary>Returns the submission time of the ID's latest quarantined use, or null if there is no recent one.</summary>
    public HlcTimestamp? Find(WorkflowId id) => _newer.TryGetValue(id, out var created) || _older.TryGetValue(id, out created)
        ? created
        : null;

    public void OnTick()
    {
        if (_newer.Count + _older.Count > 0 && ++_ticks >= TicksPerGeneration) (_older, _newer, _ticks) = (_newer, [], 0);
    }
}
