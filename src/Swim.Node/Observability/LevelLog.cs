using Microsoft.Extensions.Logging;
using Swim.Core.Primitives;
using Swim.Core.Replication;

namespace Swim.Node.Observability;

/// <summary>The log events about the cluster's language level.</summary>
internal sealed partial class LevelLog(ILogger logger)
{
    private const string WillRiseMessage =
        "The cluster's language level rises to {Level} after {Hours} more hours of running. You then can't downgrade. "
        + "To hold it back, set AutoRaiseLevel to false (--auto-raise-level=false). See 'swim level'";

    public void WillRise(LevelWillRise notice)
    {
        var hours = (long)Math.Ceiling(notice.Remaining.TotalHours);
        if (notice.Remaining > TimeSpan.FromDays(1)) WillRiseLater(notice.Level, hours);
        else WillRiseSoon(notice.Level, hours);
    }

    /// <summary>The language level of an upgraded cluster has risen, so older releases can no longer join.</summary>
    [LoggerMessage(1202, LogLevel.Information, "The cluster now uses language level {Level}. Older releases can no longer join")]
    public partial void Reached(int level);

    /// <summary>
    /// A node is rejected, because its release is below the cluster's
    /// <see href="docs/operations/upgrading.md#raise-the-language-level">language level</see>. Stop it, and upgrade it. A member counts as
    /// dead until then.
    /// </summary>
    [LoggerMessage(1203, LogLevel.Error,
        "Member {Name} ({Member}) is rejected: its release supports language level {Level}, and the cluster uses level {ClusterLevel}. "
        + "Stop it and upgrade it, because it runs its jobs alone until then")]
    public partial void Outdated(string name, NodeId member, int level, int clusterLevel);

    /// <summary>
    /// The cluster's <see href="docs/operations/upgrading.md#raise-the-language-level">language level will rise</see> after <c>Hours</c>
    /// more hours of running, and you then can't downgrade. Logged once a day.
    /// </summary>
    [LoggerMessage(1200, LogLevel.Information, WillRiseMessage)]
    private partial void WillRiseLater(int level, long hours);

    /// <summary>The same as event 1200, on the last day.</summary>
    [LoggerMessage(1201, LogLevel.Warning, WillRiseMessage)]
    private partial void WillRiseSoon(int level, long hours);
}
