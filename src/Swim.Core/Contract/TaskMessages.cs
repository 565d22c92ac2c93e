using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>One try of one task. The token (the claim's stamp) fences: of two claims with the same numbers the later one counts.</summary>
/// <param name="Workflow">Whose task.</param>
/// <param name="Task">Its index in the definition.</param>
/// <param name="Generation">Reopenings so far.</param>
/// <param name="Attempt">From 1 within the generation.</param>
/// <param name="Token">The stamp of the claim.</param>
public readonly record struct AttemptId(WorkflowId Workflow, int Task, int Generation, int Attempt, ulong Token) : IComparable<AttemptId>
{
    /// <summary>The same for every attempt of the task within its generation: what a sink checks to see an effect once.</summary>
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

    /// <summary>Reads what <see cref="Write"/> wrote. Throws <see cref="MessagePackSerializationException"/> on anything else.</summary>
    internal static AttemptId Read(ref MessagePackReader reader)
    {
        var isWhole = reader.ReadArrayHeader() == 6;
        var workflow = new WorkflowId(reader.ReadUInt64(), reader.ReadUInt64());
        var attempt = new AttemptId(workflow, reader.ReadInt32(), reader.ReadInt32(), reader.ReadInt32(), reader.ReadUInt64());
        return isWhole && attempt is { Task: >= 0, Generation: >= 0, Attempt: > 0 }
            ? attempt
            : throw new MessagePackSerializationException("No attempt.");
    }

    /// <summary>Orders by workflow, task, generation, attempt, token.</summary>
    public int CompareTo(AttemptId other)
    {
        var order = Workflow.CompareTo(other.Workflow);
        if (order == 0) order = Task.CompareTo(other.Task);
        if (order == 0) order = Generation.CompareTo(other.Generation);
        if (order == 0) order = Attempt.CompareTo(other.Attempt);
        return order != 0 ? order : Token.CompareTo(other.Token);
    }

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator <(AttemptId left, AttemptId right) => left.CompareTo(right) < 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator >(AttemptId left, AttemptId right) => left.CompareTo(right) > 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator <=(AttemptId left, AttemptId right) => left.CompareTo(right) <= 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator >=(AttemptId left, AttemptId right) => left.CompareTo(right) >= 0;
}

/// <summary>Run this attempt on this node; report its end with <c>SchedulerCore.OnTaskFinished</c>.</summary>
/// <param name="Attempt">Which one.</param>
/// <param name="Tool">The tool's name.</param>
/// <param name="Arguments">A JSON object in UTF-8, references resolved.</param>
/// <param name="Timeout">End it as failed (TIMEOUT) after so long.</param>
public sealed record StartTask(AttemptId Attempt, string Tool, ReadOnlyMemory<byte> Arguments, TimeSpan Timeout) : Output
{
    /// <summary>True for an HTTP task whose submitter had the grant <c>http:private</c>.</summary>
    public bool HasPrivateHttp { get; init; }

    /// <summary>The task's name within its workflow, for people.</summary>
    public string TaskName { get; init; } = "";

    /// <summary>Null where the attempt's ID says all.</summary>
    public CallTerms? Call { get; init; }

    /// <summary>The same for all attempts that are to have one effect.</summary>
    public ulong IdempotencyKey => Call?.IdempotencyKey ?? Attempt.IdempotencyKey;
}

/// <summary>Stop this attempt if it still runs; its end is reported all the same.</summary>
public sealed record StopTask(AttemptId Attempt) : Output;

/// <summary>How an attempt ended on its executor.</summary>
/// <param name="Kind">Succeeded, failed or stopped.</param>
/// <param name="Output">The result as JSON in UTF-8; where there is none, the <see cref="OutputTail"/> of a program, or nothing.</param>
/// <param name="Failure">Why it did not succeed; <see cref="TaskFailure.None"/> when it did.</param>
/// <param name="StartedUnixMs">By the executor's wall clock; shown, never decided on.</param>
/// <param name="FinishedUnixMs">By the executor's wall clock; shown, never decided on.</param>
public sealed record AttemptOutcome(
    AttemptOutcomeKind Kind,
    ReadOnlyMemory<byte> Output,
    TaskFailure Failure,
    long StartedUnixMs,
    long FinishedUnixMs);

/// <summary>The ways an attempt ends on its executor.</summary>
public enum AttemptOutcomeKind : byte
{
    /// <summary>With a result.</summary>
    Succeeded = 1,

    /// <summary>The tool reported a failure, or the timeout passed.</summary>
    Failed = 2,

    /// <summary>It was told to stop and did.</summary>
    Stopped = 3,
}
