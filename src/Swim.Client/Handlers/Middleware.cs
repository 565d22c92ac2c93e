namespace Swim.Client.Handlers;

/// <summary>
/// Wraps a middleware delegate that runs around each attempt, such as one from <see cref="SwimBuilder.Use"/>, and enforces that it calls
/// <c>next</c> exactly once.
/// </summary>
internal sealed record Middleware(Func<TaskContext, Func<Task>, Task> Invoke)
{
    /// <summary>
    /// Gets whether the application added this middleware, rather than Swim. Such middleware may set up what a handler's constructor needs.
    /// </summary>
    public bool IsFromApplication { get; init; }

    /// <summary>
    /// Runs the <paramref name="rest"/> of the attempt inside this middleware. The middleware can fail the attempt, but can't make it
    /// succeed, because only the handler has a result. Values that it assigns to an <see cref="AsyncLocal{T}"/> are discarded when this
    /// method returns.
    /// </summary>
    public async Task<T> RunAsync<T>(TaskContext context, Func<Task<T>> rest)
    {
        var next = new Next<T>(rest);
        Task<T>? started;
        try
        {
            await (Invoke(context, next.Call) ?? Task.CompletedTask).ConfigureAwait(false);
        }
        finally
        {
            // Wait for a handler that the middleware started without awaiting it, because it still needs its scope, its slot and its
            // concurrency keys.
            started = next.Close();
            if (started is not null) await ((Task)started).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return started is not null ? await started.ConfigureAwait(false) : throw new TaskFailedException(
            "HANDLER_NOT_CALLED",
            "A middleware returned without calling next(), so the handler has not run. To refuse a task, throw TaskFailedException.");
    }

    /// <summary>
    /// Implements the <c>next</c> delegate. It starts the rest of the attempt at most once, and only while the middleware is running.
    /// </summary>
    private sealed class Next<T>(Func<Task<T>> rest)
    {
        private readonly TaskCompletionSource<Task<T>> _started = new();
        private int _isUsed;

        public Task<T> Call()
        {
            if (Interlocked.Exchange(ref _isUsed, 1) == 1)
            {
                throw new InvalidOperationException(
                    "A middleware can call next() only once, and only before it returns. To run the handler again, let the attempt fail.");
            }

            var running = rest();
            _started.SetResult(running);
            return running;
        }

        /// <summary>Rejects further calls. Returns the task of the call that was made, or null if there was none.</summary>
        public Task<T>? Close() => Interlocked.Exchange(ref _isUsed, 1) == 1 ? _started.Task.Unwrap() : null;
    }
}
