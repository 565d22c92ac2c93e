using Swim.Client.Handlers;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Implements <c>WorkflowContext.Since</c>, which decides whether a run takes a guarded change to its method's code. A change is identified
/// by the version that introduced it. A run takes the change if the decision that first reaches it was made by that version or a later one.
/// </summary>
internal sealed class RunVersions(Handler method, WorkflowScheduler scheduler)
{
    private Dictionary<int, bool>? _answers;

    /// <summary>Gets or sets the method version that originally made the current decision.</summary>
    public int OfDecision { get; set; }

    /// <summary>Gets or sets the changes that count as taken, whichever version made the decisions. See <c>UnguardedChanges</c>.</summary>
    public IReadOnlyList<int> Assumed { get; set; } = [];

    /// <summary>Gets the highest change that the run has taken, or 0. A worker needs at least this version to continue the run.</summary>
    public int Needs { get; private set; }

    /// <summary>Gets the changes that the run has reached without taking them.</summary>
    public IEnumerable<int> Passed => _answers?.Where(static answer => !answer.Value).Select(static answer => answer.Key) ?? [];

    public bool Since(int version, SourceLine at)
    {
        if (!scheduler.IsCalledByOwnCode()) return false;
        if (version < 2 || version > method.Version)
        {
            scheduler.Block(Blockage.InvalidSince(version, method.Origin, method.Version, at));
            return false;
        }

        _answers ??= [];
        if (_answers.TryGetValue(version, out var isTaken)) return isTaken;
        isTaken = OfDecision >= version || Assumed.Contains(version);
        if (isTaken) Needs = Math.Max(Needs, version);
        return _answers[version] = isTaken;
    }
}
