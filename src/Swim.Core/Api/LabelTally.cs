using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Api;

/// <summary>Counts the workflows that have a label, in groups.</summary>
internal sealed class LabelTally(long nowMs, LabelQuery query)
{
    private const long HourMs = TimeSpan.MillisecondsPerHour, HoursKept = 8 * 24;

    // Null once there are too many groups. Label values come from users.
    private Dictionary<LabelGroup, int>? _counts = [];

    /// <summary>Returns the value of a workflow's label, or null if it has no label of that name.</summary>
    public static string? ValueOf(RunFacts? facts, string name)
    {
        for (var at = 0; at < facts?.Labels.Count; at++)
        {
            var label = facts.Labels[at];
            if (label.IndexOf('=') == name.Length && label.StartsWith(name, StringComparison.Ordinal)) return label[(name.Length + 1)..];
        }

        return null;
    }

    /// <summary>Counts a finished workflow, if it has the label.</summary>
    public void AddFinished(WorkflowState state, long finishedMs, RunFacts? facts)
    {
        if (ValueOf(facts, query.Label) is null) return;
        Add(new LabelGroup(state, RunActivity.None, "") { TimeMs = finishedMs / HourMs * HourMs });
    }

    /// <summary>Counts an open workflow, if it has the label.</summary>
    public void AddOpen(ListPlace position, WorkflowState state, RunActivity activity, RunFacts? facts, int finishedTasks)
    {
        if (ValueOf(facts, query.Label) is not { } value) return;
        Add(new LabelGroup(state, activity, value)
        {
            IsPaused = facts!.IsPaused,
            IsAtStartWithFlag = finishedTasks == 0 && ValueOf(facts, query.FlagLabel) is not null,
            Running = activity == RunActivity.Running ? position.Id : default,
            TimeMs = activity == RunActivity.Running ? position.Created.PhysicalMs : 0,
        });
    }

    public void Add(LabelGroup group, int count = 1)
    {
        if (_counts is null) return;
        if (group.State.IsTerminal() && group.TimeMs < nowMs - (HoursKept * HourMs)) group = group with { TimeMs = 0 };
        _counts[group] = _counts.GetValueOrDefault(group) + count;
        if (_counts.Count > LabelCount.GroupsMax) _counts = null;
    }

    public void Add(LabelTally other)
    {
        if (other._counts is null) _counts = null;
        else foreach (var (group, count) in other._counts) Add(group, count);
    }

    /// <summary>Returns null if there are too many groups.</summary>
    public List<LabelCount>? ToCounts() => _counts?.Select(static entry => new LabelCount(entry.Key, entry.Value)).ToList();
}
