using Swim.Client.Handlers;

namespace Swim.Hangfire.Jobs;

/// <summary>Waits for Swim's asynchronous calls on behalf of Hangfire's synchronous API.</summary>
internal static class Blocking
{
    /// <summary>Returns the task's result. The node needs the thread pool to produce it, so the pool grows while callers block.</summary>
    public static T Block<T>(this Task<T> call)
    {
        if (call.IsCompleted) return call.GetAwaiter().GetResult();
        var isOnPool = Thread.CurrentThread.IsThreadPoolThread;
        if (isOnPool) ThreadReserve.Enter();
        try
        {
            // The task's own wait would spin first, which takes the processor from the node that is to complete it.
            var completed = new ManualResetEventSlim(initialState: false, spinCount: 0);
            call.ContinueWith(_ => completed.Set(), default, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            completed.Wait();
            return call.GetAwaiter().GetResult();
        }
        finally
        {
            if (isOnPool) ThreadReserve.Leave();
        }
    }

    /// <summary>Returns the task's result, or null if what the call asked for doesn't exist.</summary>
    public static T? BlockOrNull<T>(this Task<T> call)
        where T : class?
    {
        try
        {
            return call.Block();
        }
        catch (Client.SwimException missing) when (missing.Status == Grpc.Core.StatusCode.NotFound)
        {
            return null;
        }
    }
}
