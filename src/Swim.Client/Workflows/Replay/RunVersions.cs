using Swim.Client.Handlers;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Implements <c>WorkflowContext.Since</c>, which decides whether a run takes a guarded change to its method's code. A change is identified
/// by the version that introduced it. A run takes the change if the decision that first reaches it was made by that version or a later one.
/// </summary>
internal sealed class RunVersions(Handler method, WorkflowScheduler scheduler)
{
    private Dictionary<int, bool>? _isTakenByVersion;

    /// <summary>Gets or sets the method version that originally made the current decision.</summary>
    public int DecisionVersion { get; set; }

    /// <summary>Gets or sets the changes that count as taken, whichever version made the decisions. See <c>UnguardedChanges</c>.</summary>
    public IReadOnlyList<int> Assumed { get; set; } = [];

    /// <summary>Gets the highest change that the run has taken, or 0. A worker needs at least this version to continue the run.</summary>
    public int RequiredVersion { get; private set; }

    /// <summary>Gets the changes that the run has reached without taking them.</summary>
    public IEnumerable<int> Skipped => _isTakenByVersion?.Where(static entry => !entry.Value).Select(static entry => entry.Key) ?? [];

    public bool Since(int version, SourceLine location)
    {
        if (!scheduler.CheckCaller()) return false;
        if (version < 2 || version > method.Version)
        {
            scheduler.Block(BlockReason.InvalidSince(version, method.Origin, method.Version, location));
            return false;
        }

        _isTakenByVersion ??= [];
        if (_isTakenByVersion.TryGetValue(version, out var isTaken)) return isTaken;
        isTaken = DecisionVersion >= version || Assumed.Contains(version);
        if (isTaken) RequiredVersion = Math.Max(RequiredVersion, version);
        return _isTakenByVersion[version] = isTaken;
    }
}
