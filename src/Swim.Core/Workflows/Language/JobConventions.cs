namespace Swim.Core.Workflows;

/// <summary>
/// The reserved names, positions and defaults that clients and nodes agree on for a job or a workflow method.
/// </summary>
internal static class JobConventions
{
    /// <summary>The index of the wait task that precedes a delayed job.</summary>
    public const int WaitIndex = 0;

    /// <summary>The ID of the task that runs a job's handler.</summary>
    public const string TaskId = "swim-job";

    /// <summary>The ID of the task that runs the handler of a workflow method's step.</summary>
    public const string StepTaskId = "swim-step";

    /// <summary>The input member that holds a delayed job's delay or due time.</summary>
    public const string DueMember = "swim-due";

    /// <summary>The input member that holds a job's only argument, if that argument can't be split into members.</summary>
    public const string ValueMember = "swim-value";

    /// <summary>The input member whose string is displayed in lists instead of the arguments.</summary>
    public const string CallMember = "swim-call";

    /// <summary>The argument that makes a cancellation or a manual retry discard the outcomes of the task's earlier attempts.</summary>
    public const string CancellationWinsArgument = "swim-cancellation-wins";

    /// <summary>The attempts of a task with <c>use_handler_settings</c>, if neither its document nor its handler sets them.</summary>
    public const int DefaultAttempts = 15;

    /// <summary>Replaces <see cref="DefaultAttempts"/> for a recurring job, which holds up later occurrences while it retries.</summary>
    public const int ScheduledAttempts = 8;

    /// <summary>The timeout of a task with <c>use_handler_settings</c>, if neither its document nor its handler sets one.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(30);

    /// <summary>The prefix of a checkpoint that the API may return. Other checkpoints can contain secrets.</summary>
    public static ReadOnlySpan<byte> PublicCheckpointPrefix => """{"swim-public":"""u8;
}
