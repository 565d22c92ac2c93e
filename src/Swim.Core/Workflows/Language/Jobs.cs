namespace Swim.Core.Workflows;

/// <summary>The names and positions that clients use in the document of a job or a workflow method.</summary>
internal static class Jobs
{
    /// <summary>The index of a delayed job's wait.</summary>
    public const int Wait = 0;

    public const string TaskId = "swim-job";

    /// <summary>The member of a job's input that has its delay or its time.</summary>
    public const string DueMember = "swim-due";

    /// <summary>The member that has a job's only argument, where that cannot be split into members.</summary>
    public const string ValueMember = "swim-value";

    /// <summary>The member with a string that lists show in place of the arguments.</summary>
    public const string CallMember = "swim-call";

    /// <summary>The argument that makes a cancellation or a manual retry discard the outcomes of the task's earlier attempts.</summary>
    public const string CancellationWinsArgument = "swim-cancellation-wins";

    /// <summary>How a checkpoint begins that the API may return. Other checkpoints can contain secrets.</summary>
    public static ReadOnlySpan<byte> PublicCheckpoint => """{"swim-public":"""u8;
}
