using Swim.V1;

namespace Swim.Client;

/// <content>Backups, and the pause that follows a restore.</content>
public sealed partial class SwimClient
{
    /// <summary>
    /// Writes a backup of the whole cluster to <paramref name="destination"/>, for <c>swim restore</c>. It has all that was acknowledged
    /// before the call. After an exception, what was written is no backup.
    /// </summary>
    /// <param name="destination">Gets the bytes of the file, in order. It is neither flushed nor closed.</param>
    /// <param name="progress">Told how far the backup is, from 0 to 1.</param>
    /// <param name="cancel">Ends the backup.</param>
    /// <returns>How many workflows it has, children included; those submitted meanwhile may not be counted.</returns>
    /// <exception cref="SwimException">As <c>Backup</c> in cluster.proto says, no server answered, or the stream broke off.</exception>
    public async Task<long> BackupAsync(Stream destination, IProgress<double>? progress = null, CancellationToken cancel = default) =>
        (await DownloadBackupAsync(new(), destination, progress, cancel).ConfigureAwait(false)).Workflows;

    /// <summary>As <see cref="BackupAsync"/>, but it leaves out the ended workflows that no running owner can read, instead of failing.</summary>
    /// <param name="destination">Gets the bytes of the file, in order. It is neither flushed nor closed.</param>
    /// <param name="progress">Told how far the backup is, from 0 to 1.</param>
    /// <param name="cancel">Ends the backup.</param>
    /// <returns>How many workflows it has, and how many it has left out; children included.</returns>
    /// <exception cref="SwimException">As <c>Backup</c> in cluster.proto says, no server answered, or the stream broke off.</exception>
    public Task<(long Workflows, long LeftOut)> BackupReadableAsync(
        Stream destination, IProgress<double>? progress = null, CancellationToken cancel = default) =>
        DownloadBackupAsync(new() { SkipUnreadable = true }, destination, progress, cancel);

    /// <summary>Ends the pause in which a restored cluster starts. It changes nothing in a cluster that is not paused.</summary>
    /// <exception cref="SwimException">As <c>ResumeCluster</c> in cluster.proto says, or no server answered.</exception>
    public Task<ResumeClusterResponse> ResumeClusterAsync(CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).ResumeClusterAsync(new(), call), TimeSpan.Zero, cancel);

    private async Task<(long Workflows, long LeftOut)> DownloadBackupAsync(
        BackupRequest request, Stream destination, IProgress<double>? progress, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(destination);
        var patience = new Patience(_options);
        BackupResponse? last = null;
        while (true)
        {
            var began = _options.Clock.GetTimestamp();
            try
            {
                using var stream = await _caller.OpenOnAnyAsync((to, call) => new Cluster.ClusterClient(to).Backup(request, call), cancel)
                    .ConfigureAwait(false);
                while (await stream.NextAsync(cancel).ConfigureAwait(false))
                {
                    last = stream.Current;
                    await destination.WriteAsync(last.Data.Memory, cancel).ConfigureAwait(false);
                    progress?.Report(last.Progress);
                }

                return (last?.Workflows ?? 0, last?.LeftOut ?? 0);
            }
            catch (SwimException failure) when (last is null && failure.Code == "NOT_READY" && patience.Endures(failure, began))
            {
                // Nothing has been written yet, so the backup can start over. The next try goes to the next server, if there is one.
                await patience.PauseAsync(failure, cancel).ConfigureAwait(false);
            }
        }
    }
}
