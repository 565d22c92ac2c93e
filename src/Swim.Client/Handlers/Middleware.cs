namespace Swim.Client.Handlers;

/// <summary>One call of <see cref="SwimBuilder.Use"/>.</summary>
internal sealed record Middleware(Func<TaskContext, Func<Task>, Task> Invoke)
{
    /// <summary>True for the application's own, which may supply what the constructor of a handler needs.</summary>
    public bool IsOfApplication { get; init; }

    /// <summary>
    /// Runs <paramref name="rest"/> of the attempt inside this middleware. It can fail the attempt, but cannot make it succeed, since only
    /// the handler has a result. Values that it gives to an <see cref="AsyncLocal{T}"/> end with this method.
    /// </summary>
    public async Task<T> RunAsync<T>(TaskContext context, Func<Task<T>> rest)
    {
        var next = new Next<T>(rest);
        Task<T>? begun;
        try
        {
            await (Invoke(context, next.Call) ?? Task.CompletedTask).ConfigureAwait(false);
        }
        finally
        {
            // A handler that the middleware has not awaited still needs its scope, its slot and its concurrency keys.
            begun = next.Close();
            if (begun is not null) await ((Task)begun).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return begun is not null ? await begun.ConfigureAwait(false) : throw new TaskFailedException(
            "HANDLER_NOT_CALLED",
            "A middleware returned without calling next(), so the handler has not run. To refuse a task, throw TaskFailedException.");
    }

    /// <summary>Starts the rest of an attempt at most once, and only while its middleware runs.</summary>
    private sealed class Next<T>(Func<Task<T>> rest)
    {
        private readonly TaskCompletionSource<Task<T>> _begun = new();
        private int _isUsed;

        public Task<T> Call()
        {
            if (Interlocked.Exchange(ref _isUsed, 1) == 1)
            {
                throw new InvalidOperationException(
                    "A middleware can call next() only once, and only before it returns. To run the handler again, let the attempt fail.");
            }

            var running = rest();
            _begun.SetResult(running);
            return running;
        }

        /// <summary>Refuses further calls. Gives the outcome of the one that was made, or null.</summary>
        public Task<T>? Close() => Interlocked.Exchange(ref _isUsed, 1) == 1 ? _begun.Task.Unwrap() : null;
    }
}
