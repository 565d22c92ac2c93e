using Swim.Client;
using Swim.Core.State;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Hosting;
using Swim.Node.Observability;
using Swim.Node.Platform;

namespace Swim.Node.Startup;

/// <summary>
/// Detects problems with a node's deployment. It warns about conflicting settings, and about a node that can't join its cluster. It fails
/// the node if the data directory disappears or another process takes it over.
/// </summary>
internal sealed class DeploymentMonitor(NodeOptions options, LinuxDisk disk, DeploymentLog log)
{
    // Nodes that start together need a moment to find each other.
    private const int ChecksBeforeWarning = 5;
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);

    private readonly string _path = Path.GetFullPath(options.DataDirectory);
    private volatile bool _isDirectoryReplaced;
    private string? _lastAdvice;

    private bool IsDirectoryMissing => FileSystems.StaysMissing([.. NodeIdentity.Files.Select(disk.PathOf)]);

    /// <summary>Returns an error message if the data is gone or another process has taken it over. Otherwise, returns null.</summary>
    public string? FindLoss() => _isDirectoryReplaced || disk.HasLostFile || IsDirectoryMissing
        ? $"The data directory {_path}, or a file in it, was deleted or moved while the node ran. The node accepts nothing more. "
            + "Keep the directory away from deployments and clean-ups, and start again."
        : disk.Fence.IsTakenOver() ? disk.Fence.Message : null;

    /// <summary>Like <see cref="FindLoss"/>, for a node that has closed its files and released its lock.</summary>
    public string? FindLossAfterStop() => IsDirectoryMissing || disk.Fence.IsTakenOver() ? FindLoss() : null;

    public void OnClusterCreated() => log.Founded(_path);

    public void WarnOfSettings()
    {
        var availableMib = options.Memory.Bytes >> 20;
        if (options.MemoryMib is { } mib && mib > availableMib) log.MemoryUnavailable(mib, availableMib);
    }

    /// <summary>
    /// Checks periodically until the node stops. Every sync detects a lost file immediately, but an idle node doesn't sync.
    /// </summary>
    public Task RunAsync(MembershipLoop membership, Action<Exception> onFatal, CancellationToken stopping)
    {
        var trustsLock = !disk.Fence.ChecksEveryWrite;
        return Task.Factory.StartNew(
            () => Run(trustsLock, membership, onFatal, stopping),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    // This runs on a dedicated thread, because waking the thread pool of an idle process costs several times as much as a check.
    private void Run(bool trustsLock, MembershipLoop membership, Action<Exception> onFatal, CancellationToken stopping)
    {
        for (var checks = 0L; !stopping.IsCancellationRequested; checks++)
        {
            try
            {
                _isDirectoryReplaced = trustsLock && disk.IsLockFree();
                if (FindLoss() is { } loss && !stopping.IsCancellationRequested)
                {
                    onFatal(new DiskException(loss));
                    return;
                }

                if (checks >= ChecksBeforeWarning && !membership.IsReady) WarnIfAdviceChanged(JoinAdvice.For(options, membership));
                stopping.WaitHandle.WaitOne(CheckPeriod);
            }
            catch (Exception exception) when (OutOfMemory.Caused(exception))
            {
                // Faulting the task would need memory too, and would abort the process. The next check finds anything that this one missed.
                Thread.Sleep(CheckPeriod);
            }
        }
    }

    private void WarnIfAdviceChanged(string advice)
    {
        if (advice == _lastAdvice) return;
        log.NotJoined(advice);
        _lastAdvice = advice;
    }
}
