using System.Runtime.ExceptionServices;
using Swim.Client.Workflows.Replay;

namespace Swim.Client.Workflows;

/// <summary>Works through items in a few lanes. It runs on the scheduler of the workflow method, and so needs no locks.</summary>
internal sealed class FanOut<T>(IEnumerable<T> items, Func<T, Task> body)
{
    private readonly Queue<T> _waiting = new(items);
    private readonly TaskCompletionSource _hasBug = new();
    private Exception? _fault;

    public async Task RunAsync(int limit)
    {
        var lanes = Enumerable.Range(0, Math.Min(limit, _waiting.Count)).Select(_ => RunLaneAsync());
        await Task.WhenAny(Task.WhenAll(lanes), _hasBug.Task).ConfigureAwait(true);
        if (_fault is not null) ExceptionDispatchInfo.Throw(_fault);
    }

    private async Task RunLaneAsync()
    {
        try
        {
            while (_fault is null && _waiting.TryDequeue(out var item)) await body(item).ConfigureAwait(true);
        }
        catch (Exception fault) when (fault is OperationCanceledException || RunEnds.FailureOf(fault) is not null)
        {
            _fault ??= fault;
        }
        catch (Exception bug)
        {
            // Awaiting the other lanes would store decisions without this lane's next steps, which corrected code could not replay.
            _fault = bug;
            _hasBug.TrySetResult();
        }
    }
}
