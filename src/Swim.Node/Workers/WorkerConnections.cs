using System.Collections.Concurrent;
using System.Threading.Channels;
using Swim.Client;
using Swim.Core.Contract;
using Swim.Core.Scheduling;
using Swim.Node.Schemas;
using Swim.Node.Secrets;

namespace Swim.Node.Workers;

/// <summary>
/// Passes messages between the connected workers and the state loop. Both directions are bounded, so that no worker can fill the loop's
/// queue or block the loop.
/// </summary>
/// <param name="post">Posts a connection's input to the state loop, with a callback that runs once the loop has processed it.</param>
internal sealed class WorkerConnections(Action<long, WorkerInput, Action> post)
{
    // The maximum number of one worker's inputs in the loop's queue. Its stream isn't read further until the loop has processed some.
    private const int InputsMax = 64;

    // The capacity of a worker's output queue beyond what its attempts need.
    private const int SpareOutputCapacity = 4_096;

    // Error: WORKER_TOO_SLOW (overload). The worker isn't reading its stream.
    // Remedy: Keep reading messages while tasks run.
    private static readonly Refused NotReading =
        new(RefusalReason.ResourceExhausted, "WORKER_TOO_SLOW", "The worker does not read its messages. Read them while tasks run.");

    private readonly ConcurrentDictionary<long, Connection> _connectionsByNumber = new();
    private readonly ConcurrentQueue<string> _supervisedPrefixes = new();
    private long _lastNumber;

    public SecretStore Secrets { get; init; } = new(null);

    /// <summary>Queues an output for its worker, or disconnects the worker if its queue is full. The state loop calls this.</summary>
    public void Send(WorkerOutput output)
    {
        if (!_connectionsByNumber.TryGetValue(output.Connection, out var connection)) return;
        if (output is DismissWorker dismissal) connection.Dismissed.TrySetResult(dismissal.Why);
        else if (!connection.Outputs.Writer.TryWrite(output)) connection.Dismissed.TrySetResult(NotReading);
    }

    /// <summary>Marks the workers whose IDs start with this prefix as processes of an elastic pool.</summary>
    public void Supervise(string prefix) => _supervisedPrefixes.Enqueue(prefix);

    /// <summary>Posts a pool supervisor's input to the loop, with the connection number 0, which no worker has.</summary>
    public void Post(SupervisorInput input) => post(0, input, static () => { });

    /// <summary>
    /// Serves a worker until it disconnects or is dismissed. Returns the reason for a dismissal, or null. An exception from reading or
    /// writing is rethrown.
    /// </summary>
    /// <param name="hello">The worker's first message, which has been validated.</param>
    /// <param name="inputs">The worker's later messages.</param>
    /// <param name="write">Sends one message to the worker, or holds it back until <paramref name="flush"/> is called.</param>
    /// <param name="flush">Runs whenever no more messages are waiting.</param>
    /// <param name="closing">Stops both directions. This method cancels it before it returns.</param>
    public async Task<Refused?> ServeAsync(
        WorkerHello hello, IAsyncEnumerable<WorkerInput> inputs, Func<WorkerOutput, Task> write, Func<Task> flush,
        CancellationTokenSource closing)
    {
        hello = hello with { IsSupervised = _supervisedPrefixes.Any(prefix => hello.Id.StartsWith(prefix, StringComparison.Ordinal)) };
        var number = Interlocked.Increment(ref _lastNumber);
        var capacity = SpareOutputCapacity + (4 * (hello.Tokens.Count + hello.Pools.Sum(static pool => pool.Slots)));
        var connection = _connectionsByNumber[number] = new Connection(capacity);
        var secrets = new WorkerSecrets(Secrets, hello);
        Action<WorkerInput> fail = failure => post(number, failure, static () => { });
        var schemas = new AssignmentCheck(hello);
        Task SendAsync(WorkerOutput output)
        {
            if (secrets.Substitute(output, fail) is not { } filled) return Task.CompletedTask;
            if (schemas.FindFailure(filled) is not { } failure) return write(filled);
            fail(secrets.Sanitize(failure));
            return Task.CompletedTask;
        }

        post(number, hello, static () => { });
        Task[] pumps =
            [ReadAsync(number, inputs, secrets, closing.Token), WriteAsync(connection.Outputs.Reader, SendAsync, flush, closing.Token)];
        var first = await Task.WhenAny([connection.Dismissed.Task, .. pumps]).ConfigureAwait(false);
        if (first.IsFaulted && hello.IsInProcess) OutOfMemory.Pause();
        _connectionsByNumber.TryRemove(number, out _);
        await closing.CancelAsync().ConfigureAwait(false);
        post(number, new WorkerGone(), static () => { });
        await Task.WhenAll(pumps).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first.ConfigureAwait(false);
        return connection.Dismissed.Task.IsCompleted ? await connection.Dismissed.Task.ConfigureAwait(false) : null;
    }

    private static async Task WriteAsync(
        ChannelReader<WorkerOutput> outputs, Func<WorkerOutput, Task> write, Func<Task> flush, CancellationToken closing)
    {
        while (await outputs.WaitToReadAsync(closing).ConfigureAwait(false))
        {
            while (outputs.TryRead(out var output)) await write(output).ConfigureAwait(false);
            await flush().ConfigureAwait(false);
        }
    }

    private async Task ReadAsync(long number, IAsyncEnumerable<WorkerInput> inputs, WorkerSecrets secrets, CancellationToken closing)
    {
        // The semaphore is never disposed, because the loop may release it later. It has no wait handle to free.
        var permits = new SemaphoreSlim(InputsMax);
        Action done = () => permits.Release();
        await foreach (var input in inputs.ConfigureAwait(false))
        {
            await permits.WaitAsync(closing).ConfigureAwait(false);
            post(number, secrets.Sanitize(input), done);
        }
    }

    private sealed class Connection(int capacity)
    {
        public Channel<WorkerOutput> Outputs { get; } = Channel.CreateBounded<WorkerOutput>(capacity);

        public TaskCompletionSource<Refused> Dismissed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
