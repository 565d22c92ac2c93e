using System.Collections.Concurrent;
using Swim.Client;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Chaos;

/// <summary>
/// Submits small workflows at a steady rate, each to a node chosen at random, until it is told to end (SIGTERM). A mixed load has all
/// kinds and a schedule; any other only plain workflows. A machine that cannot keep up is given less.
/// </summary>
internal sealed class Workload(IReadOnlyList<ServerAddress> servers, string history, string sink, int perSecond, string consistency, bool isMixed)
{
    private const int CallsMax = 10;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private readonly string _run = Kind.NewRun();
    private readonly ConcurrentQueue<Task> _approvals = [];
    private int _acked;

    // Four seconds' worth of workflows wait for their effect: one a second until there are fewer.
    private bool IsBehind => _acked - Directory.EnumerateDirectories(sink).Count() >= 4 * perSecond;

    public async Task RunAsync()
    {
        using var ending = new Ending();
        using var log = new History(history);
        using var callers = new Callers(servers, Patience);
        var ticker = new Ticker(_run, sink);
        if (isMixed) await ticker.BeginAsync(callers).ConfigureAwait(false);
        await SubmitAllAsync(callers, log, ending.Token).ConfigureAwait(false);
        await Task.WhenAll(_approvals).ConfigureAwait(false);
        if (isMixed) await ticker.EndAsync(callers).ConfigureAwait(false);
    }

    private static async Task<bool> TickAsync(PeriodicTimer pace, CancellationToken end)
    {
        try
        {
            return await pace.WaitForNextTickAsync(end).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private async Task SubmitAllAsync(Callers callers, History log, CancellationToken end)
    {
        var calls = new List<Task>();
        var number = 0;
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / perSecond));
        for (var tick = 0; await TickAsync(pace, end).ConfigureAwait(false); tick++)
        {
            calls.RemoveAll(static call => call.IsCompletedSuccessfully);
            if (calls.Count >= CallsMax || (tick % perSecond != 0 && IsBehind)) continue;
            var kind = isMixed ? Kind.All[number % Kind.All.Count] : Kind.Plain;
            calls.Add(SubmitAsync(callers, kind.Request(_run, number++, sink, consistency), log));
        }

        await Task.WhenAll(calls).ConfigureAwait(false);
    }

    // As a client of many servers would: once more, to another, with the same key, where the first did not answer.
    private async Task SubmitAsync(Callers callers, SubmitWorkflowRequest request, History log)
    {
        var first = Random.Shared.Next(callers.Count);
        if (await TryAsync(callers, first, request, log).ConfigureAwait(false)) return;
        var second = (first + 1 + Random.Shared.Next(callers.Count - 1)) % callers.Count;
        await TryAsync(callers, second, request, log).ConfigureAwait(false);
    }

    private async Task<bool> TryAsync(Callers callers, int server, SubmitWorkflowRequest request, History log)
    {
        var call = await callers.SubmitAsync(server, request).ConfigureAwait(false);
        log.Add(call);
        if (call.WorkflowId is null) return false;
        Interlocked.Increment(ref _acked);
        if (Kind.Of(call.Tag) == Kind.Approval) _approvals.Enqueue(Approver.ApproveAsync(callers, call.Tag, call.WorkflowId));
        return true;
    }
}
