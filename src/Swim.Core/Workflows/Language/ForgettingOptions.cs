using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>Specifies how long finished jobs and workflows are retained. Use the same values on every node.</summary>
public sealed record ForgettingOptions
{
    /// <summary>The minimum value of <see cref="Grace"/>, which is 1 second. It is intended for tests.</summary>
    public static readonly TimeSpan GraceMin = TimeSpan.FromSeconds(1);

    /// <summary>The maximum retention of a node or an individual workflow, which is 3,650 days.</summary>
    public static readonly TimeSpan RetentionMax = TimeSpan.FromDays(3_650);

    private readonly TimeSpan? _retention;

    /// <summary>Gets the time to keep a finished job or workflow that doesn't set its own retention. It must be more than twice
    /// <see cref="Grace"/>, and at most 3,650 days. The default is 7 days.</summary>
    /// <remarks>Failures expire only if you set this property or <see cref="FailedRetention"/>, even if you set it to 7 days.</remarks>
    public TimeSpan Retention { get => _retention ?? DefaultRetention; init => _retention = value; }

    /// <summary>Gets the time to keep a failed job or workflow that doesn't set its own retention, from <see cref="Retention"/> to 3,650
    /// days. By default, <see cref="Retention"/> applies if you have set it. Otherwise, failures don't expire.</summary>
    /// <remarks>A failed entity never expires. Neither does a run with an effect that you have yet to waive.</remarks>
    public TimeSpan? FailedRetention { get; init; }

    /// <summary>The value of <see cref="Retention"/> if it isn't set. Only tests change it.</summary>
    internal TimeSpan DefaultRetention { get; init; } = TimeSpan.FromDays(7);

    /// <summary>True if nobody has chosen a retention for failures.</summary>
    internal bool KeepsFailures => _retention is null && FailedRetention is null;

    internal TimeSpan LongestRetention => FailedRetention ?? Retention;

    /// <summary>Gets the minimum time for which nodes remember that a workflow was deleted, from 1 second to 3,650 days. It must exceed any
    /// message delay and any difference between two nodes' clocks. The default is 24 hours.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromHours(24);

    /// <summary>Gets the time that a node has to return data that it stored for unavailable nodes, while one of them is reachable. It must
    /// be positive and less than <see cref="Grace"/>. The default is 12 hours.</summary>
    public TimeSpan HintTtl { get; init; } = TimeSpan.FromHours(12);

    /// <summary>Validates the options.</summary>
    /// <returns>A message for each error. The sequence is empty if the options are valid.</returns>
    public IEnumerable<string> Validate()
    {
        if (Grace < GraceMin || Grace > RetentionMax)
            yield return $"--grace {DurationText.Of(Grace)} is out of range: give {DurationText.Of(GraceMin)} to {DurationText.Of(RetentionMax)}.";
        if (HintTtl <= TimeSpan.Zero || HintTtl >= Grace)
            yield return $"--hint-ttl {DurationText.Of(HintTtl)} must be more than zero and less than --grace {DurationText.Of(Grace)}: lower it.";
        if (Retention <= 2 * Grace || Retention > RetentionMax)
            yield return $"--retention {DurationText.Of(Retention)} must be more than twice --grace {DurationText.Of(Grace)} and at most {DurationText.Of(RetentionMax)}: correct one of them.";
        if (FailedRetention is { } failed && (failed < Retention || failed > RetentionMax))
        {
            yield return $"--failed-retention {DurationText.Of(failed)} must be at least --retention {DurationText.Of(Retention)} "
                + $"and at most {DurationText.Of(RetentionMax)}: correct one of them.";
        }
    }

    internal TimeSpan RetentionOf(WorkflowState outcome) =>
        outcome is WorkflowState.Failed or WorkflowState.Partial ? LongestRetention : Retention;
}
