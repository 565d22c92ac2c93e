using Swim.Core.Contract;

namespace Swim.Core.Workflows;

/// <summary>
/// What a workflow is doing, such as running or retrying, together with the time that <see cref="RunBrief"/> shows for it. <c>DueMs</c> is
/// the time at which a scheduled or retrying workflow continues, or since which a queued one has been ready. It is 0 otherwise.
/// </summary>
internal readonly record struct DueActivity(RunActivity Activity, long DueMs)
{
    public static readonly DueActivity Running = new(RunActivity.Running, 0);

    public static readonly DueActivity Waiting = new(RunActivity.Waiting, 0);

    /// <summary>
    /// Returns true if this activity is the one to show for a workflow that has both. Among equal activities, the earlier time wins.
    /// </summary>
    public bool Outranks(DueActivity other) => Activity != other.Activity ? Activity < other.Activity : DueMs < other.DueMs;
}
