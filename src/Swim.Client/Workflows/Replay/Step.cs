using Swim.Client.Flows;
using Swim.Client.Syntax;
using Swim.Client.Values;

namespace Swim.Client.Workflows.Replay;

/// <summary>Stands for a result that the method does not read.</summary>
internal readonly struct NoResult;

/// <summary>A call, delay or wait that the method has begun.</summary>
internal abstract class Step
{
    protected Step() => ReplayTrace.Current.Value?.Steps.Enqueue(this);

    /// <summary>The tool or the event. It is empty for a delay.</summary>
    public required string Name { get; init; }

    public required SourceLine Source { get; init; }

    /// <summary>Its place among the steps that this instance has begun, from 1.</summary>
    public int Order { get; set; }

    /// <summary>Its number in the journal, which differs from <see cref="Order"/> if the code has changed.</summary>
    public int Number { get; set; }

    /// <summary>The options of a call. They are null for a delay or a wait.</summary>
    public StepOptions? Options { get; init; }

    public IReadOnlyList<string> Aliases { get; init; } = [];

    public string InputJson { get; init; } = "";

    /// <summary>Unix time, or 0 for none.</summary>
    public long DeadlineMs { get; init; }

    public bool? IsApproval { get; init; }

    /// <summary>True for a wait with a timeout of zero, which takes any stored signal.</summary>
    public bool IsPoll { get; init; }

    public bool DiscardsUnreadable { get; init; }

    /// <summary>True for the wait of a request's handler. If it discards a payload, the sender gets an error.</summary>
    public bool IsRequest { get; init; }

    public CancellationTokenRegistration Cancellation { get; set; }

    public bool IsCall => Options is not null;

    public bool IsWaitForEvent => !IsCall && Name.Length > 0;

    /// <summary>True for a built-in or MCP tool, whose result most callers read only in part.</summary>
    public bool IsOfExternalTool => IsCall && (WorkerTool.IsMcp(Name) || WorkerTool.Reserved.Contains(Name.Split(':')[0]));

    public abstract Type ResultType { get; }

    public abstract Task Completion { get; }

    public static string Describe(bool isCall, string name, string source) =>
        $"{(isCall ? $"the call of {name}" : name.Length > 0 ? $"the wait for '{name}'" : "the delay")} at {source}";

    public abstract void Succeed(string result, ValueJson json);

    public abstract void Fail(string code, string message);

    public abstract void Cancel(CancellationToken cause);

    public override string ToString() => Describe(IsCall, Name, Source.ToString());
}

/// <inheritdoc/>
internal sealed class Step<T> : Step
{
    // With asynchronous continuations, Task.WhenAny would go on in the thread pool.
    private readonly TaskCompletionSource<T> _end = new();
    private readonly WorkflowScheduler? _scheduler = TaskScheduler.Current as WorkflowScheduler;

    public Task<T> Task => _end.Task;

    public override Type ResultType => typeof(T);

    public override Task Completion => Task;

    public static Step<T> OfDelay(DateTimeOffset deadline, SourceLine at) =>
        new() { Name = "", Source = at, DeadlineMs = UnixMsOf(deadline) };

    public static Step<T> OfSignal(
        SwimEvent<T> signal, DateTimeOffset? deadline, bool isPoll, SourceLine at, bool isRequest = false) => new()
        {
            Name = signal.Name,
            Source = at,
            DeadlineMs = UnixMsOf(deadline),
            IsPoll = isPoll,
            IsApproval = signal.IsApproval,
            DiscardsUnreadable = signal.DiscardUnreadable,
            IsRequest = isRequest,
        };

    public override void Succeed(string result, ValueJson json) =>
        _end.SetResult(typeof(T) == typeof(NoResult) ? default! : Read(result, json));

    public override void Fail(string code, string message)
    {
        _end.SetException(new StepFailedException(Number, Name, code, message));
        // A method is free to ignore a step, so this is no unobserved exception.
        _ = Task.Exception;
    }

    public override void Cancel(CancellationToken cause) => _end.SetCanceled(cause);

    // The protocol uses 0 for no deadline.
    private static long UnixMsOf(DateTimeOffset? deadline) => deadline is { } time ? Math.Max(1, time.ToUnixTimeMilliseconds()) : 0;

    private T Read(string result, ValueJson json)
    {
        var value = json.Read<T>(result.Length > 0 ? result : "null")!;
        if (UnreadMembers.Find(result, typeof(T), json) is not { Count: > 0 } unread) return value;
        var least = IsOfExternalTool ? RenameEvidence.Strong : RenameEvidence.None;
        _scheduler?.RunOutside(() => json.Unread.Warn(unread.Where(member => member.Evidence >= least), $"the result of {this}"));
        return value;
    }
}
