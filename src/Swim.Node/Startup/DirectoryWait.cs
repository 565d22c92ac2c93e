using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Observability;

namespace Swim.Node.Startup;

/// <summary>
/// Starts a node as soon as another process has released its data directory, for up to the configured <c>LockWait</c>. That process closes
/// its ports first, so they are free by then too.
/// </summary>
internal sealed class DirectoryWait(NodeOptions options, ILoggerFactory? loggers, Action? onWaiting)
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(50);

    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private bool _hasReported;

    private bool HasTime => Stopwatch.GetElapsedTime(_startedAt) < options.LockWait;

    /// <exception cref="DirectoryInUseException">The directory is still locked after <see cref="NodeOptions.LockWait"/>.</exception>
    public async Task<NodeHost> RunAsync(Func<Task<NodeHost>> start, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                if (!HasTime || !LinuxDisk.IsInUse(options.DataDirectory)) return await start().ConfigureAwait(false);
            }
            catch (DirectoryInUseException) when (HasTime)
            {
                // A third process took the directory first.
            }

            if (!_hasReported) ReportWaiting();
            await Task.Delay(PollPeriod, cancel).ConfigureAwait(false);
        }
    }

    private void ReportWaiting()
    {
        _hasReported = true;
        using var temporaryLoggers = loggers is null ? LoggerFactory.Create(logging => NodeLogging.Configure(logging, options)) : null;
        NodeLogging.BeforeStart(loggers ?? temporaryLoggers!).WaitsForLock(
            Path.GetFullPath(options.DataDirectory), (long)options.LockWait.TotalSeconds);
        onWaiting?.Invoke();
    }
}
