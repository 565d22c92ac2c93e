namespace Swim.Client;

/// <summary>
/// Runs blocking work on its own thread. Recording a task's exception needs memory, and the process aborts if there is none. So if the work
/// runs out of memory, its task fails only after <see cref="OutOfMemory.Pause"/> has waited for free memory.
/// </summary>
internal static class DedicatedThread
{
    public static Task<T> RunAsync<T>(Func<T> work) =>
        Task.Factory.StartNew(() => Run(work), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public static Task RunAsync(Action work) => RunAsync(() =>
    {
        work();
        return true;
    });

    private static T Run<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception exception) when (OutOfMemory.Caused(exception))
        {
            OutOfMemory.Pause();
            throw;
        }
    }
}
