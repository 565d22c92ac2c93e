using System.Collections.Concurrent;
using Swim.Client.Handlers.Lookup;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Records the steps and handlers that one replay of a workflow method uses, so that <c>SwimReplay</c> can check stored values against
/// their types.
/// </summary>
internal sealed class ReplayTrace
{
    /// <summary>Gets the trace that flows with the workflow method's execution context. Its value is null in a worker.</summary>
    public static AsyncLocal<ReplayTrace?> Current { get; } = new();

    public ConcurrentQueue<Step> Steps { get; } = new();

    public ConcurrentDictionary<HandlerCall, HandlerBinding> Handlers { get; } = new();
}
