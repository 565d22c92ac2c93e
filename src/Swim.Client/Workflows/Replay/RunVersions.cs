using Swim.Client.Handlers;

namespace Swim.Client.Workflows.Replay;

/// <summary>Decides which changes of its method a run takes. Each is known by the version that has brought it.</summary>
internal sealed class RunVersions(Handler method, WorkflowScheduler scheduler)
{
    private Dictionary<int, bool>? _answers;

    /// <summary>The version that first made the current decision.</summary>
    public int OfDecision { get; set; }

    /// <summary>The changes that count as taken, whichever version has made the decisions.</summary>
    public IReadOnlyList<int> Assumed { get; set; } = [];

    /// <summary>The highest change that the run has taken, or 0.</summary>
    public int Needs { get; private set; }

    /// <summary>The changes that the run has passed without taking them.</summary>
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
