namespace Swim.Client;

/// <summary>
/// Runs blocking work on a thread of its own. Recording a task's exception needs memory, and the process aborts if there is none.
/// So work that runs out of memory fails its task only after <see cref="OutOfMemory.Pause"/>.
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
        catch (Exception fault) when (OutOfMemory.Caused(fault))
        {
            OutOfMemory.Pause();
            throw;
        }
    }
}
