using System.Threading.Channels;
using Grpc.Core;
using Swim.Core.Scheduling;
using Swim.Node.Calls;
using Swim.Node.Security.Access;
using Swim.Node.Serving;

namespace Swim.Node.Grpc;

/// <summary>
/// Translates the messages of one connected worker after its initial hello message. Requests for the journal of a workflow method are
/// served in the background, so that they never block the stream.
/// </summary>
internal sealed class WorkerStream : IAsyncDisposable
{
    private const int JournalReaders = 4;

    // Extra capacity in the queue, because reads may still be queued for attempts that have finished.
    private const int SpareReadCapacity = 1_024;
    private const int InlineCommandsMax = 16;

    // A batch is sent as soon as it has this size. A larger one would save little, and keep its first messages waiting.
    private const int FullBatchBytes = 32 << 10;

    private readonly IApiNode _node;
    private readonly Func<V1.NodeMessage, CancellationToken, Task> _write;
    private readonly CancellationTokenSource _closing;
    private readonly ReturnedWorkflowValidator _returnedWorkflows;
    private readonly WorkerDecisionHandler _decisions;
    private readonly Channel<(string Token, ulong After)> _journalReads;
    private readonly SemaphoreSlim _writeLock = new(1);
    private readonly List<V1.NodeMessage> _batch = [];
    private int _batchBytes;
    private Task[]? _readers;

    public WorkerStream(
        IApiNode node, ApiCall? call, WorkerHello hello, Func<V1.NodeMessage, CancellationToken, Task> write,
        CancellationTokenSource closing)
    {
        _node = node;
        _write = write;
        _closing = closing;
        _returnedWorkflows = new ReturnedWorkflowValidator(node, call);
        _decisions = new WorkerDecisionHandler(node, call);
        _journalReads =
            Channel.CreateBounded<(string, ulong)>(SpareReadCapacity + hello.Tokens.Count + hello.Pools.Sum(static pool => pool.Slots));
    }

    /// <summary>Whether outputs are held back until <see cref="FlushAsync"/>, so that they share a message.</summary>
    public bool SendsBatches { get; init; }

    public Task WriteAsync(WorkerOutput output)
    {
        _decisions.OnOutput(output);
        var message = WorkerMapping.ToProto(output, _node.Name);
        if (!SendsBatches) return WriteAsync(message);
        _batch.Add(message);
        _batchBytes += message.CalculateSize();
        return _batchBytes < FullBatchBytes ? Task.CompletedTask : FlushAsync();
    }

    /// <summary>Sends the outputs that were held back. It must not run concurrently with a write of an output.</summary>
    public Task FlushAsync()
    {
        if (_batch.Count == 0) return Task.CompletedTask;
        var message = _batch is [var only] ? only : new V1.NodeMessage { Batch = new V1.NodeMessageBatch { Messages = { _batch } } };
        _batch.Clear();
        _batchBytes = 0;
        return WriteAsync(message);
    }

    public async IAsyncEnumerable<WorkerInput> InputsAsync(IAsyncEnumerator<V1.WorkerMessage> messages)
    {
        while (await messages.MoveNextAsync().ConfigureAwait(false))
        {
            var token = WorkerMapping.TokenOf(messages.Current.Token);
            switch (messages.Current)
            {
                case { Workflow: { } child }:
                    yield return await _returnedWorkflows.ReadAsync(token, child, _node.Stopping).ConfigureAwait(false);
                    break;
                case { Decided: { } answer }:
                    var checking = CheckAsync(token, answer);
                    // The worker's heartbeats are stuck behind its decision while that is validated, so this loop generates heartbeats on
                    // the worker's behalf.
                    while (!await CompletesWithinPingPeriodAsync(checking).ConfigureAwait(false)) yield return new WorkerHeartbeat();
                    yield return await checking.ConfigureAwait(false);
                    break;
                case { ReadJournal: { } read }:
                    QueueRead(token, read.After);
                    break;
                case { Outputs.Outputs: { } outputs }:
                    foreach (var output in outputs) yield return WorkerMapping.FromProto(output);
                    break;
                default:
                    if (WorkerMapping.FromProto(messages.Current) is { } input) yield return input;
                    break;
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_readers ?? []).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _writeLock.Dispose();
    }

    private static async ValueTask<bool> CompletesWithinPingPeriodAsync(Task task)
    {
        await task.WaitAsync(Core.Scheduling.WorkerTiming.PingPeriod).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    private Task<ResultInput> CheckAsync(string token, V1.DecisionAnswer answer)
    {
        var closing = _closing.Token;
        return answer.Commands.Count <= InlineCommandsMax
            ? _decisions.ReadAsync(token, answer, closing)
            : Task.Run(() => _decisions.ReadAsync(token, answer, closing), closing);
    }

    private void QueueRead(string token, ulong after)
    {
        _readers ??= [.. Enumerable.Range(0, JournalReaders).Select(_ => ServeReadsAsync())];
        if (_journalReads.Writer.TryWrite((token, after))) return;

        // Error: TOO_MANY_READS (overload). The worker requested too many journal pages at once.
        // Remedy: Await each page before you request the next.
        throw ApiErrors.Of(
            StatusCode.ResourceExhausted, "TOO_MANY_READS",
            "The worker asks for too many journals. Await each page before asking for the next.");
    }

    private async Task ServeReadsAsync()
    {
        try
        {
            await foreach (var (token, after) in _journalReads.Reader.ReadAllAsync(_closing.Token).ConfigureAwait(false))
            {
                var page = await _decisions.ReadJournalAsync(token, new V1.ReadJournal { After = after },
                    _closing.Token).ConfigureAwait(false);
                await WriteAsync(page).ConfigureAwait(false);
            }
        }
        finally
        {
            // Close the stream if a page can't be sent. Otherwise, the worker would wait for that page forever.
            await _closing.CancelAsync().ConfigureAwait(false);
        }
    }

    private async Task WriteAsync(V1.NodeMessage message)
    {
        await _writeLock.WaitAsync(_closing.Token).ConfigureAwait(false);
        try
        {
            await _write(message, _closing.Token).ConfigureAwait(false);
        }
        finally
        {
            _writeLock.Release();
        }
    }
}
