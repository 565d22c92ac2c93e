using Microsoft.Extensions.Logging;

namespace Swim.Node.Observability;

/// <summary>Tells of exceptions in work that nobody waits for, or whose failure must not keep the next step from running.</summary>
internal sealed partial class FaultLog(ILogger logger)
{
    private readonly RecentNames _told = new();

    /// <summary>Once a minute for each kind of work, since most of it is repeated.</summary>
    public void Tell(string work, Exception fault)
    {
        if (_told.TryAdd(work)) Failed(work, fault.Message, fault);
    }

    /// <summary>Runs <paramref name="step"/>, and tells what it throws.</summary>
    public void Try(string work, Action step)
    {
        try
        {
            step();
        }
        catch (Exception fault)
        {
            Tell(work, fault);
        }
    }

    /// <summary>Runs <paramref name="step"/>, and tells what it throws. The task never fails.</summary>
    public async Task TryAsync(string work, Func<Task> step)
    {
        try
        {
            await step().ConfigureAwait(false);
        }
        catch (Exception fault)
        {
            Tell(work, fault);
        }
    }

    /// <summary>Disposes of <paramref name="owned"/> if there is one, and tells what that throws.</summary>
    public Task TryDisposeAsync(string work, IAsyncDisposable? owned) =>
        TryAsync(work, () => owned?.DisposeAsync().AsTask() ?? Task.CompletedTask);

    [LoggerMessage(1035, LogLevel.Error, "{Work} failed, and the node goes on: {Reason}")]
    private partial void Failed(string work, string reason, Exception fault);
}
