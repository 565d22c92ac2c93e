using Swim.Client;
using Swim.Core.Storage;
using Swim.Node.Configuration;
using Swim.Node.Disk;
using Swim.Node.Hosting;
using Swim.Node.Observability;
using Swim.Node.Platform;

namespace Swim.Node.Startup;

/// <summary>Says when a node is deployed wrongly: its directory is in a bad place or has gone, or it finds no cluster.</summary>
internal sealed class DeploymentWatch(NodeOptions options, LinuxDisk disk, DeploymentLog log)
{
    // Nodes that start together need a moment to find each other.
    private const int LooksBeforeWarning = 5;
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    private readonly string _path = Path.GetFullPath(options.DataDirectory);
    private volatile bool _isSwapped;
    private string? _lastAdvice;

    private bool IsDirectoryMissing => FileSystems.StaysMissing([.. Identity.Files.Select(disk.PathOf)]);

    /// <summary>What has happened and what to do, once the data is gone or another process has taken it over; null until then.</summary>
    public string? FindLoss() => _isSwapped || disk.HasLostFile || IsDirectoryMissing
        ? $"The data directory {_path}, or a file in it, was deleted or moved while the node ran. The node accepts nothing more. "
            + "Keep the directory away from deployments and clean-ups, and start again."
        : disk.Fence.IsTakenOver() ? disk.Fence.Message : null;

    /// <summary>Like <see cref="FindLoss"/>, for a node that has closed its files and released its lock.</summary>
    public string? FindLossAfterStop() => IsDirectoryMissing || disk.Fence.IsTakenOver() ? FindLoss() : null;

    public void OnFounded() => log.Founded(_path);

    public void TellOfFileSystem()
    {
        var kind = FileSystems.KindOf(_path);
        if (FileSystems.IsTransient(kind) && !options.Ephemeral) log.WillNotLast(_path, kind);
        if (FileSystems.IsShared(kind)) log.MayBeShared(_path, kind);
    }

    public void WarnOfSettings()
    {
        if (options is { Keys: not null, KeysFile: { } file }) log.KeysIgnored(file);
        if (options is { Ephemeral: true, NoPorts: true }) log.EphemeralWithoutPorts();
        var availableMib = options.Memory.Bytes >> 20;
        if (options.MemoryMib is { } mib && mib > availableMib) log.MemoryUnavailable(mib, availableMib);
    }

    /// <summary>Runs until the node stops. Each sync notices a loss at once, but an idle node makes none.</summary>
    public Task RunAsync(MembershipLoop membership, Action<Exception> onFatal, CancellationToken stopping)
    {
        var trustsLock = !disk.Fence.ChecksEveryWrite;
        return Task.Factory.StartNew(
            () => Run(trustsLock, membership, onFatal, stopping),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    // It has a thread of its own, since waking the pool of an idle process costs several times as much as a look.
    private void Run(bool trustsLock, MembershipLoop membership, Action<Exception> onFatal, CancellationToken stopping)
    {
        for (var looks = 0L; !stopping.IsCancellationRequested; looks++)
        {
            try
            {
                _isSwapped = trustsLock && disk.IsLockFree();
                if (FindLoss() is { } loss && !stopping.IsCancellationRequested)
                {
                    onFatal(new DiskException(loss));
                    return;
                }

                if (looks >= LooksBeforeWarning && !membership.IsReady) WarnIfAdviceChanged(JoinAdvice.For(options, membership));
                stopping.WaitHandle.WaitOne(LookPeriod);
            }
            catch (Exception fault) when (OutOfMemory.Caused(fault))
            {
                // Failing the task would need memory too, and abort the process. The next look finds whatever this one has missed.
                Thread.Sleep(LookPeriod);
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
