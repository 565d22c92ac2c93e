namespace Swim.Client.Jobs;

/// <summary>Describes a job, flow or schedule that is about to be stored. The callbacks of <c>OnEnqueue</c> receive it.</summary>
public sealed class EnqueuedJob
{
    /// <summary>Gets the name of the job's handler, of the flow, or of the schedule.</summary>
    public string Name { get; init; } = "";

    /// <summary>Gets the key, or null if there is none.</summary>
    public string? Key { get; init; }

    /// <summary>Gets the namespace.</summary>
    public string Namespace { get; init; } = DeclaredSchedules.DefaultNamespace;

    /// <summary>Gets a value indicating whether this is a schedule, all of whose runs will have the headers.</summary>
    public bool IsSchedule { get; init; }

    /// <summary>
    /// Gets the headers to store. They begin as those of the current attempt and of the call's options, and the latter cannot be changed
    /// here. A null value is left out.
    /// </summary>
    public IDictionary<string, string?> Headers { get; } = new Dictionary<string, string?>(StringComparer.Ordinal);
}
