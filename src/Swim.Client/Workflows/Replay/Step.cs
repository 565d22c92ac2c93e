using Swim.Client.Flows;
using Swim.Client.Syntax;
using Swim.Client.Values;
using Swim.Client.Workflows.Escapes;

namespace Swim.Client.Workflows.Replay;

/// <summary>Stands in for the result type of a step whose result the workflow method doesn't read.</summary>
internal readonly struct NoResult;

/// <summary>
/// Represents a call, a message, a delay or a wait for a signal that a workflow method has started. The method awaits the step's task,
/// which <c>StepTable</c> completes when the node delivers the step's outcome.
/// </summary>
internal abstract class Step
{
    protected Step() => ReplayTrace.Current.Value?.Steps.Enqueue(this);

    /// <summary>Gets the name of the called tool or the awaited signal. It is empty for a delay.</summary>
    public required string Name { get; init; }

    public required SourceLine Source { get; init; }

    /// <summary>Gets or sets the step's position among the steps that this instance has started, from 1.</summary>
    public int Order { get; set; }

    /// <summary>Gets or sets the step's number in the journal, which can differ from <see cref="Order"/> if the code has changed.</summary>
    public int Number { get; set; }

    /// <summary>Gets the options of a call or a message, or null for a delay or a wait.</summary>
    public StepOptions? Options { get; init; }

    public IReadOnlyList<string> Aliases { get; init; } = [];

    public string InputJson { get; init; } = "";

    /// <summary>Gets the deadline in Unix milliseconds, or 0 for none.</summary>
    public long DeadlineMs { get; init; }

    public bool? IsApproval { get; init; }

    /// <summary>Gets whether this is a wait with a timeout of zero, which receives any signal that is already stored.</summary>
    public bool IsPoll { get; init; }

    public bool DiscardsUnreadable { get; init; }

    /// <summary>Gets whether this is the wait of a request's handler. If it discards a payload, the sender gets an error.</summary>
    public bool IsRequest { get; init; }

    public CancellationTokenRegistration Cancellation { get; set; }

    /// <summary>Gets the message that this step sends to another workflow, or null.</summary>
    public V1.WorkflowMessage? Message { get; init; }

    /// <summary>Gets or sets the signal handler's run in which this step was started, or null.</summary>
    public HandlerRun? StartedBy { get; set; }

    /// <summary>Gets or sets the ID of the signal that this wait has received.</summary>
    public string EventId { get; set; } = "";

    public bool HasCompensation { get; init; }

    public bool IsCall => Options is not null;

    public bool IsWaitForEvent => !IsCall && Name.Length > 0;

    /// <summary>Gets whether this calls a built-in or MCP tool, whose result most callers read only in part.</summary>
    public bool CallsExternalTool =>
        IsCall && Message is null && (WorkerTool.IsMcp(Name) || WorkerTool.Reserved.Contains(Name.Split(':')[0]));

    /// <summary>
    /// Gets the evidence from which an unread member of the result counts as renamed. Callers read a tool's result only in part, and a
    /// signal may come from a sender that omits optional members.
    /// </summary>
    public RenameEvidence MinRenameEvidence =>
        CallsExternalTool ? RenameEvidence.Strong : IsWaitForEvent ? RenameEvidence.Weak : RenameEvidence.Possible;

    public abstract Type ResultType { get; }

    public abstract Task Completion { get; }

    public static string Describe(bool isCall, string name, string source) =>
        $"{(isCall ? $"the call of {name}" : name.Length > 0 ? $"the wait for '{name}'" : "the delay")} at {source}";

    /// <summary>Converts a deadline for the protocol, which uses 0 for none.</summary>
    public static long UnixMsOf(DateTimeOffset? deadline) => deadline is { } time ? Math.Max(1, time.ToUnixTimeMilliseconds()) : 0;

    public Renames? FindRenames(string result, ValueJson json) => ResultType == typeof(NoResult)
        ? null
        : new UnreadMemberFinder(json) { IsSignal = IsWaitForEvent }.FindRenames(result, ResultType, MinRenameEvidence);

    public abstract void Succeed(string result, ValueJson json);

    public abstract void Fail(string code, string message);

    public abstract void Cancel(CancellationToken cause);

    public static string DescribeMessage(string name, string source) => $"the step '{name}' at {source}";

    public override string ToString() =>
        Message is null ? Describe(IsCall, Name, Source.ToString()) : DescribeMessage(Name, Source.ToString());
}

/// <inheritdoc/>
internal sealed class Step<T> : Step
{
    // Continuations must run synchronously. Otherwise, `Task.WhenAny` would continue on the thread pool.
    private readonly TaskCompletionSource<T> _completion = new();

    public Task<T> Task => _completion.Task;

    public override Type ResultType => typeof(T);

    public override Task Completion => Task;

    public static Step<T> OfDelay(DateTimeOffset deadline, SourceLine location) =>
        new() { Name = "", Source = location, DeadlineMs = UnixMsOf(deadline) };

    public static Step<T> OfSignal(
        SwimEvent<T> signal, DateTimeOffset? deadline, bool isPoll, SourceLine location, bool isRequest = false) => new()
        {
            Name = signal.Name,
            Source = location,
            DeadlineMs = UnixMsOf(deadline),
            IsPoll = isPoll,
            IsApproval = signal.IsApproval,
            DiscardsUnreadable = signal.DiscardUnreadable,
            IsRequest = isRequest,
        };

    public override void Succeed(string result, ValueJson json) =>
        _completion.SetResult(typeof(T) == typeof(NoResult) ? default! : (T)json.Read(result.Length > 0 ? result : "null", ResultType)!);

    public override void Fail(string code, string message)
    {
        var failure = new StepFailedException(Number, Name, code, message);
        var (isIgnored, isAwaited) = (RuntimeInternals.WasNeverAwaited(Task), RuntimeInternals.HasContinuations(Task));
        _completion.SetException(failure);

        // A method is free to ignore a wait or a message, and the loser of a race. Reading the exception marks it as observed.
        if (!IsCall || Message is not null || !(isIgnored || isAwaited)) _ = Task.Exception;
        else EscapeMonitor.Current?.Exceptions.OnFaulted(new TaskFault(Task, failure) { HasWonRace = isAwaited });
    }

    public override void Cancel(CancellationToken cause) => _completion.SetCanceled(cause);
}
