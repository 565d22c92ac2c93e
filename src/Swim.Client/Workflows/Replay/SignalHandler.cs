using Swim.Client.Flows;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Represents the handler that a workflow method has registered with <c>WorkflowContext.On</c> for one signal name. <c>SignalLoop</c> runs
/// it.
/// </summary>
internal abstract class SignalHandler(string name, SourceLine source)
{
    public string Name => name;

    public SourceLine Source => source;

    public bool IsRequest { get; init; }

    /// <summary>Gets whether each signal is handled like a request: it gets a reply, and has its own headers and compensations.</summary>
    public bool HasOwnScope { get; init; }

    /// <summary>Gets whether this handles an ordinary signal, whose scope depends on <see cref="SignalLoop.IsolatesSignals"/>.</summary>
    public bool IsPlain => !IsRequest && !HasOwnScope;

    /// <summary>Creates the step that waits for the next signal.</summary>
    public abstract Step NewWait(DateTimeOffset? deadline, bool isPoll);

    /// <summary>Runs the handler with the payload that one of its waits has received.</summary>
    public abstract Task RunAsync(HandlerRun run);
}

/// <inheritdoc/>
internal sealed class SignalHandler<T>(SwimEvent<T> signal, SourceLine source, Func<T, HandlerRun, Task> handle)
    : SignalHandler(signal.Name, source)
{
    public override Step NewWait(DateTimeOffset? deadline, bool isPoll) => Step<T>.OfSignal(signal, deadline, isPoll, Source, IsRequest);

    public override Task RunAsync(HandlerRun run) => handle(((Step<T>)run.Wait).Task.Result, run);
}
