using Swim.Core.Contract;

namespace Swim.Core.Runs.Activities;

/// <summary>An activity with its time, as <see cref="RunBrief"/> has them.</summary>
internal readonly record struct DueActivity(RunActivity Activity, long DueMs)
{
    public static readonly DueActivity Running = new(RunActivity.Running, 0);

    public static readonly DueActivity Waiting = new(RunActivity.Waiting, 0);

    /// <summary>True where this one is shown for a workflow that has both.</summary>
    public bool Outranks(DueActivity other) => Activity != other.Activity ? Activity < other.Activity : DueMs < other.DueMs;
}
