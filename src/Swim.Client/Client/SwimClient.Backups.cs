using Swim.V1;

namespace Swim.Client;

/// <content>Contains the methods that back up a cluster and resume it after a restore.</content>
public sealed partial class SwimClient
{
    /// <summary>Writes a backup of the whole cluster to a stream.</summary>
    /// <remarks>
    /// The backup contains everything that was acknowledged before the call. If this method throws, the output is incomplete and you must
    /// discard it. To restore a backup, run <c>swim restore</c>. See docs/operations/backup.md.
    /// </remarks>
    /// <param name="destination">The stream to write to. This method doesn't flush or close it.</param>
    /// <param name="progress">An optional receiver of progress updates, from 0 to 1.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>
    /// The number of workflows in the backup, including child workflows. Workflows that were submitted during the backup might not be
    /// counted.
    /// </returns>
    /// <exception cref="SwimException">
    /// A node that is down or still replicating may have the only copy of some data (<c>OWNERS_MISSING</c>), the only copy of a history
    /// file is damaged (<c>HISTORY_UNREADABLE</c>), the transfer was interrupted, or the cluster is unavailable.
    /// </exception>
    /// <example>
    /// <code>
    /// var ownerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    /// var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = ownerOnly };
    /// await using var file = new FileStream("swim.backup", options);
    /// long count = await swim.BackupAsync(file);
    /// </code>
    /// </example>
    public async Task<long> BackupAsync(Stream destination, IProgress<double>? progress = null, CancellationToken cancel = default) =>
        (await DownloadBackupAsync(new(), destination, progress, cancel).ConfigureAwait(false)).Workflows;

    /// <summary>Writes a backup of the cluster to a stream, omitting finished workflows that no running node can read.</summary>
    /// <remarks>
    /// Use this method when <see cref="BackupAsync"/> fails with <c>HISTORY_UNREADABLE</c>. If this method throws, discard the output.
    /// </remarks>
    /// <param name="destination">The stream to write to. This method doesn't flush or close it.</param>
    /// <param name="progress">An optional receiver of progress updates, from 0 to 1.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The number of workflows in the backup and the number omitted. Both include child workflows.</returns>
    /// <exception cref="SwimException">
    /// A node that is down or still replicating may have the only copy of some data (<c>OWNERS_MISSING</c>), the transfer was interrupted,
    /// or the cluster is unavailable.
    /// </exception>
    public Task<(long Workflows, long LeftOut)> BackupReadableAsync(
        Stream destination, IProgress<double>? progress = null, CancellationToken cancel = default) =>
        DownloadBackupAsync(new() { SkipUnreadable = true }, destination, progress, cancel);

    /// <summary>Resumes a cluster that is paused because it was restored from a backup.</summary>
    /// <remarks>You can't undo this call. It has no effect if the cluster isn't paused.</remarks>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>A response that indicates whether the cluster was paused.</returns>
    /// <exception cref="SwimException">The cluster rejected the call or is unavailable.</exception>
    public Task<ResumeClusterResponse> ResumeClusterAsync(CancellationToken cancel = default) =>
        _caller.CallAsync((invoker, call) => new Cluster.ClusterClient(invoker).ResumeClusterAsync(new(), call), TimeSpan.Zero, cancel);

    private async Task<(long Workflows, long LeftOut)> DownloadBackupAsync(
        BackupRequest request, Stream destination, IProgress<double>? progress, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(destination);
        var outage = new OutageBudget(_options);
        BackupResponse? last = null;
        while (true)
        {
            var startedAt = _options.Clock.GetTimestamp();
            try
            {
                using var stream = await _caller.OpenOnAnyAsync(
                    (invoker, call) => new Cluster.ClusterClient(invoker).Backup(request, call), cancel)
                    .ConfigureAwait(false);
                while (await stream.NextAsync(cancel).ConfigureAwait(false))
                {
                    last = stream.Current;
                    await destination.WriteAsync(last.Data.Memory, cancel).ConfigureAwait(false);
                    progress?.Report(last.Progress);
                }

                return (last?.Workflows ?? 0, last?.LeftOut ?? 0);
            }
            catch (SwimException failure) when (last is null && failure.Code == "NOT_READY" && outage.ShouldRetry(failure, startedAt))
            {
                // Nothing has been written yet, so the backup can start over. The next try goes to the next server, if there is one.
                await outage.PauseAsync(failure, cancel).ConfigureAwait(false);
            }
        }
    }
}
