using Microsoft.Extensions.Logging;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Implements <c>WorkflowContext.Logger</c>. It writes to the log of the attempt that makes the current decision, and writes nothing during
/// a replay, so that entries aren't repeated.
/// </summary>
internal sealed class ReplayLogger(WorkflowInstance run, ILogger log) : ILogger
{
    // A scope that the method begins outlives the attempt, so scopes are kept here and begun again for each entry.
    private readonly AsyncLocal<Scope?> _scope = new();

    private bool IsSilent => run.Steps.Draft.IsReplay || run.Scheduler.IsHalted;

    public IDisposable BeginScope<TState>(TState state)
        where TState : notnull => _scope.Value = new Scope(this, state, _scope.Value);

    public bool IsEnabled(LogLevel logLevel)
    {
        var isEnabled = false;
        if (!IsSilent) run.Scheduler.RunOutside(() => isEnabled = log.IsEnabled(logLevel));
        return isEnabled;
    }

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsSilent) return;
        var write = () => log.Log(logLevel, eventId, state, exception, formatter);
        for (var scope = _scope.Value; scope is not null; scope = scope.Outer) write = Within(scope, write);
        try
        {
            run.Scheduler.RunOutside(write);
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            // Block the run instead of throwing. The method must not see an exception that a replay wouldn't throw.
            run.Scheduler.Block(BlockReason.Thrown(fault, run.Scheduler.LastSeen));
        }
    }

    private Action Within(Scope scope, Action write) => () =>
    {
        using var innerScope = log.BeginScope(scope.State);
        write();
    };

    private sealed record Scope(ReplayLogger Logger, object State, Scope? Outer) : IDisposable
    {
        public void Dispose() => Logger._scope.Value = Outer;
    }
}
