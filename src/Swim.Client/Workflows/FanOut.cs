using System.Runtime.ExceptionServices;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows;

/// <summary>
/// Implements <c>WorkflowContext.ForEachAsync</c>. It starts a limited number of asynchronous loops, called lanes, that each take the next
/// item from a shared queue. It runs on the workflow method's single-threaded scheduler, so it needs no locks.
/// </summary>
internal sealed class FanOut<T>(IEnumerable<T> items, Func<T, Task> body)
{
    private readonly Queue<T> _waiting = new(items);

    /// <summary>
    /// Completes when an item throws an exception that is neither a step failure nor a cancellation, and that therefore blocks the run.
    /// </summary>
    private readonly TaskCompletionSource _bugFound = new();
    private Exception? _exception;

    public async Task RunAsync(int limit)
    {
        var lanes = Enumerable.Range(0, Math.Min(limit, _waiting.Count)).Select(_ => RunLaneAsync());
        await Task.WhenAny(Task.WhenAll(lanes), _bugFound.Task).ConfigureAwait(true);
        if (_exception is not null) ExceptionDispatchInfo.Throw(_exception);
    }

    private async Task RunLaneAsync()
    {
        try
        {
            while (_exception is null && _waiting.TryDequeue(out var item)) await body(item).ConfigureAwait(true);
        }
        catch (Exception exception) when (exception is OperationCanceledException || EndCommands.FailureOf(exception) is not null)
        {
            // This is a cancellation or an ordinary failure. No further item starts, but the running items finish.
            _exception ??= exception;
        }
        catch (Exception bug)
        {
            // Make `RunAsync` throw immediately. Waiting for the other lanes would store decisions without this lane's next steps, and
            // corrected code couldn't replay those.
            _exception = bug;
            _bugFound.TrySetResult();
        }
    }
}
