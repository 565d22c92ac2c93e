using System.Diagnostics;
using System.Text.Json.Nodes;
using Hangfire.Storage;
using Swim.Client;
using Swim.Client.Flows.Compiling;
using Swim.Hangfire.Jobs;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Hangfire.Recurring;

/// <summary>
/// A recurring job's lock across instances that share no Hangfire storage. The holder owns a job key with a workflow that only waits, and
/// keeps postponing the end of that wait. The lock therefore expires only if its holder crashes or can't reach the cluster.
/// </summary>
internal sealed class ClusterLock : IDisposable
{
    private const string Name = "hangfire:lock";

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(1), RenewalPeriod = TimeSpan.FromSeconds(10);

    // The holder gives up before the lease ends, which leaves time for a write in progress and for the difference between clocks.
    private static readonly TimeSpan TrustedFor = TimeSpan.FromSeconds(45);

    private static readonly string Document = DocumentSyntax.TextOf(new JsonObject
    {
        ["name"] = Name,
        ["tasks"] = new JsonArray(
            new JsonObject { ["id"] = "lease", ["wait_for"] = new JsonObject { ["delay"] = DocumentSyntax.Duration(Lease) } }),
    });

    private readonly SwimClient _client;
    private readonly TimeProvider _time;
    private readonly string _recurringId, _workflowId;
    private readonly ITimer _renewals;
    private long _renewedAt;
    private bool _isRenewing;

    private ClusterLock(SwimClient client, TimeProvider time, string recurringId, string workflowId, long requestedAt)
    {
        (_client, _time, _recurringId, _workflowId, _renewedAt) = (client, time, recurringId, workflowId, requestedAt);
        _renewals = time.CreateTimer(state => _ = RenewAsync(), null, RenewalPeriod, RenewalPeriod);
    }

    /// <exception cref="DistributedLockTimeoutException">Another process didn't release the lock in time.</exception>
    public static ClusterLock Take(SwimClient client, TimeProvider time, string recurringId, TimeSpan timeout)
    {
        var startedAt = Stopwatch.GetTimestamp();
        while (true)
        {
            var request = new SubmitWorkflowRequest
            {
                Document = Document,
                Format = "json",
                IdempotencyKey = $"hf-lock/{JobIds.HashOf(recurringId)}",
                IfKeyExists = IfKeyExists.SkipWhileOpen,
            };
            var requestedAt = time.GetTimestamp();
            var run = new Submission(request) { Name = Name, OwnsRequest = true }.StartAsync(client, CancellationToken.None).Block();
            if (!run.IsExisting) return new ClusterLock(client, time, recurringId, run.Id, requestedAt);
            if (Stopwatch.GetElapsedTime(startedAt) >= timeout)
                throw new DistributedLockTimeoutException($"lock:recurring-job:{recurringId}");
            Thread.Sleep(PollPeriod);
        }
    }

    /// <exception cref="InvalidOperationException">The lease wasn't renewed in time, so another process may have the lock.</exception>
    public void RequireHeld()
    {
        if (_time.GetElapsedTime(Volatile.Read(ref _renewedAt)) < TrustedFor) return;
        throw new InvalidOperationException(
            $"The lock of recurring job '{_recurringId}' couldn't be renewed for {TrustedFor.TotalSeconds} seconds, so another instance "
            + "may have taken it. Nothing more is written under this lock. Check the connection to the cluster, and try again.");
    }

    public void Dispose()
    {
        _renewals.Dispose();
        try
        {
            _client.CancelAsync(_workflowId).BlockOrNull();
        }
        catch (SwimException)
        {
            // The holder's work is done, and the lease ends by itself.
        }
    }

    public async Task RenewAsync()
    {
        // A slow renewal that arrived after a later one would shorten the lease.
        if (Interlocked.Exchange(ref _isRenewing, true)) return;
        var requestedAt = _time.GetTimestamp();
        try
        {
            // A wait that has finished can't be rescheduled, so a success proves that the lock was held without a gap.
            if (await _client.Workflow(_workflowId).RescheduleAsync(_time.GetUtcNow() + Lease).ConfigureAwait(false))
                Volatile.Write(ref _renewedAt, requestedAt);
        }
        catch (Exception error) when (error is SwimException or ObjectDisposedException)
        {
            // The next renewal may succeed. Otherwise, the holder's next write throws.
        }
        finally
        {
            Volatile.Write(ref _isRenewing, false);
        }
    }
}
