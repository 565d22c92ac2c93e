using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Identifies one attempt, which is one execution of a task. The token is a fencing token: if two claims (assignments to an executor) have
/// the same task, generation and attempt number, the one with the later token counts.
/// </summary>
/// <param name="Workflow">The task's workflow.</param>
/// <param name="Task">The task's index in the workflow's definition.</param>
/// <param name="Generation">The number of times that the task has been reopened.</param>
/// <param name="Attempt">The attempt number within the generation, starting at 1.</param>
/// <param name="Token">The timestamp of the claim.</param>
internal readonly record struct AttemptId(WorkflowId Workflow, int Task, int Generation, int Attempt, ulong Token) : IComparable<AttemptId>
{
    /// <summary>
    /// A key that all attempts of the task share within one generation. An external service can use it to apply the task's effect only
    /// once.
    /// </summary>
    public ulong IdempotencyKey => StableHash.Of(
        StableHash.Of(Workflow.Place, Workflow.Content), (ulong)Task << 32 | (uint)Generation);

    /// <summary>Writes <c>[place, content, task, generation, attempt, token]</c>.</summary>
    internal void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(6);
        writer.Write(Workflow.Place);
        writer.Write(Workflow.Content);
        writer.Write(Task);
        writer.Write(Generation);
        writer.Write(Attempt);
        writer.Write(Token);
    }

    /// <summary>
    /// Reads the output of <see cref="Write"/>. Throws <see cref="MessagePackSerializationException"/> if the bytes are malformed.
    /// </summary>
    internal static AttemptId Read(ref MessagePackReader reader)
    {
        var hasAllFields = reader.ReadArrayHeader() == 6;
        var workflow = new WorkflowId(reader.ReadUInt64(), reader.ReadUInt64());
        var attempt = new AttemptId(workflow, reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt32(), reader.ReadUInt64());
        return hasAllFields && attempt is { Task: >= 0, Generation: >= 0, Attempt: > 0 }
            ? attempt
            : throw new MessagePackSerializationException("No attempt.");
    }

    /// <summary>Compares by workflow, task, generation, attempt number and token, in that order.</summary>
    public int CompareTo(AttemptId other)
    {
        var order = Workflow.CompareTo(other.Workflow);
        if (order == 0) order = Task.CompareTo(other.Task);
        if (order == 0) order = Generation.CompareTo(other.Generation);
        if (order == 0) order = Attempt.CompareTo(other.Attempt);
        return order != 0 ? order : Token.CompareTo(other.Token);
    }

    /// <summary>Returns true if the left ID sorts before the right one.</summary>
    public static bool operator <(AttemptId left, AttemptId right) => left.CompareTo(right) < 0;

    /// <summary>Returns true if the left ID sorts after the right one.</summary>
    public static bool operator >(AttemptId left, AttemptId right) => left.CompareTo(right) > 0;

    /// <summary>Returns true unless the left ID sorts after the right one.</summary>
    public static bool operator <=(AttemptId left, AttemptId right) => left.CompareTo(right) <= 0;

    /// <summary>Returns true unless the left ID sorts before the right one.</summary>
    public static bool operator >=(AttemptId left, AttemptId right) => left.CompareTo(right) >= 0;
}

/// <summary>Tells the host to run an attempt on this node. The host reports the outcome with <c>SchedulerCore.OnTaskFinished</c>.</summary>
/// <param name="Attempt">The attempt to run.</param>
/// <param name="Tool">The tool's name.</param>
/// <param name="Arguments">A JSON object in UTF-8, in which all references are resolved.</param>
/// <param name="Timeout">The time after which the host must fail the attempt with TIMEOUT.</param>
internal sealed record StartTask(AttemptId Attempt, string Tool, ReadOnlyMemory<byte> Arguments, TimeSpan Timeout) : Output
{
    /// <summary>True for an HTTP task whose submitter had the grant <c>http:private</c>.</summary>
    public bool HasPrivateHttp { get; init; }

    /// <summary>The task's name within its workflow, for display.</summary>
    public string TaskName { get; init; } = "";

    /// <summary>The idempotency key and secret marker, or null if the attempt's ID is sufficient.</summary>
    public CallTerms? Call { get; init; }

    /// <summary>The key that is shared by all attempts that together should have only one effect.</summary>
    public ulong IdempotencyKey => Call?.IdempotencyKey ?? Attempt.IdempotencyKey;
}

/// <summary>Tells the host to stop an attempt if it is still running. The host reports its outcome as usual.</summary>
internal sealed record StopTask(AttemptId Attempt) : Output;

/// <summary>The outcome of an attempt, as reported by the node that ran it.</summary>
/// <param name="Kind">Whether the attempt succeeded, failed or was stopped.</param>
/// <param name="Output">
/// The result, as JSON in UTF-8. If there is no result, this is the encoded <see cref="OutputTail"/> of a program, or empty.
/// </param>
/// <param name="Failure">The reason why the attempt didn't succeed, or <see cref="TaskFailure.None"/> if it did.</param>
/// <param name="StartedUnixMs">The start time by the executor's wall clock. It is only displayed, and no decision depends on it.</param>
/// <param name="FinishedUnixMs">The finish time by the executor's wall clock. It is only displayed, and no decision depends on it.</param>
internal sealed record AttemptOutcome(
    AttemptOutcomeKind Kind,
    ReadOnlyMemory<byte> Output,
    TaskFailure Failure,
    long StartedUnixMs,
    long FinishedUnixMs);

/// <summary>The ways in which an attempt can finish on its executor.</summary>
internal enum AttemptOutcomeKind : byte
{
    /// <summary>The attempt returned a result.</summary>
    Succeeded = 1,

    /// <summary>The tool reported a failure, or the timeout passed.</summary>
    Failed = 2,

    /// <summary>The attempt was told to stop, and stopped.</summary>
    Stopped = 3,
}
