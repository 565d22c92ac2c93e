using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Handlers;
using Swim.Core.Contract;
using Swim.Node.Configuration;
using Swim.Node.Observability;

namespace Swim.Node.Embedding;

/// <summary>Restarts a failed node from its log without stopping the application. Design: docs/internals/state.md.</summary>
/// <param name="first">The node that the application started with.</param>
/// <param name="loggers">The application's loggers.</param>
/// <param name="attach">Connects a restarted node to the application before any call reaches it.</param>
/// <param name="worker">Returns the application's handlers, if it has any.</param>
internal sealed class NodeSupervisor(NodeHost first, ILoggerFactory loggers, Action<NodeHost> attach, Func<WorkerState?> worker)
{
    public const int FailedRestartsMax = 8;

    // This many errors while releasing the old node count as one failed restart.
    private const int ErrorsPerRestart = 4;

    // .NET can't stop a thread that hangs. Two such failures are needed to quarantine the workflow that causes them.
    private const int AbandonedThreadsMax = 2;

    // A node that keeps failing after it was ready is restarted a little later each time, but soon enough for the calls that wait.
    private const int CrashLoopDoublingsMax = 4;
    private static readonly TimeSpan StableTime = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan HandlerGrace = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan HandlerPollPeriod = TimeSpan.FromMilliseconds(100);

    // An instance field, because a type initializer that runs out of memory fails permanently.
    private readonly Refused _restartingReply = new(RefusalReason.Unavailable, "NOT_READY",
        "This node is restarting. Try again, or use another.");
    private readonly RestartLog _log = NodeLogging.OfRestarts(loggers, first.Id);

    // Clients and peers know the ports, even if the system has chosen them.
    private readonly NodeOptions _options =
        first.Parts.Options with { GrpcPort = first.GrpcPort, HttpPort = first.HttpPort, UdpPort = first.UdpPort };

    private volatile NodeInstance _current = new(first);
    private long _failedAt;
    private int _failedRestarts;
    private int _recentFailures;
    private int _abandonedThreads;

    /// <summary>The latest node that has started. It may have failed or stopped since.</summary>
    public NodeHost Node => _current.Node;

    public bool IsRestarting => _current.IsRestarting;

    /// <summary>Waits for a restart in progress. Returns the failed node if there won't be another.</summary>
    public async Task<NodeHost> WaitForNodeAsync()
    {
        while (_current is { IsRestarting: true } failed) await failed.Replaced.Task.ConfigureAwait(false);
        return Node;
    }

    /// <summary>Completes when the node has stopped and will not be restarted.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            var previous = _current;
            await previous.Node.Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _failedAt = Stopwatch.GetTimestamp();

            // A node that became ready enough to plan workflows counts as a successful restart.
            if (previous.Node.PlansAmong > 0) _failedRestarts = 0;
            _recentFailures = Stopwatch.GetElapsedTime(previous.StartedAt) < StableTime ? _recentFailures + 1 : 1;
            for (var errors = 0; _current == previous && MayRestart(previous.Node, stopping);)
            {
                try
                {
                    await RestartAsync(previous.Node, stopping).ConfigureAwait(false);
                }
                catch (Exception failure)
                {
                    if (OutOfMemory.Caused(failure)) OutOfMemory.Pause();
                    else _log.RestartFailed(failure.Message, failure);
                    if (++errors % ErrorsPerRestart == 0) _failedRestarts++;
                }
            }

            previous.Replaced.TrySetResult();
            if (_current == previous) break;
            if (previous.Node.HasAbandonedThread) _abandonedThreads++;
        }

        if (Node.Completion.IsFaulted && !stopping.IsCancellationRequested) _log.GaveUp(_failedRestarts);
    }

    private bool MayRestart(NodeHost failed, CancellationToken stopping) =>
        failed.Completion.IsFaulted && !failed.HasFailedPermanently && !stopping.IsCancellationRequested
        && _failedRestarts < FailedRestartsMax && !(failed.HasAbandonedThread && _abandonedThreads == AbandonedThreadsMax);

    private async Task RestartAsync(NodeHost failed, CancellationToken stopping)
    {
        await StopHandlersAsync(failed, stopping).ConfigureAwait(false);
        await failed.AbortAsync().ConfigureAwait(false);
        var doublings = Math.Max(_failedRestarts, Math.Min(_recentFailures - 1, CrashLoopDoublingsMax));
        await Task.Delay(_options.StallTimes.RestartDelay * (1 << doublings), stopping)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A restart in an empty directory would hide the loss of all jobs.
        failed.CheckDirectory();
        if (!MayRestart(failed, stopping)) return;

        // The restart counts as failed until the new node has become ready.
        _log.Restarting(++_failedRestarts, FailedRestartsMax);
        try
        {
            await NodeHost.StartAsync(_options, loggers, stopping, node => SwitchTo(node, stopping),
                failed.Disk.Fence).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            if (!stopping.IsCancellationRequested) _log.RestartFailed(failure.Message, failure);
        }
    }

    // Stops the handlers before the restart. Planners assume that in-process attempts end with their node, and immediately start the next
    // attempts.
    private async Task StopHandlersAsync(NodeHost failed, CancellationToken stopping)
    {
        failed.Parts.State.Loop.IsSuspended = true;
        failed.Parts.State.Rejection = _restartingReply;
        if (worker() is not { } handlers) return;
        do
        {
            await Task.Delay(HandlerPollPeriod, CancellationToken.None).ConfigureAwait(false);
            handlers.StopAll("their node has failed.");
        }
        while (handlers.HasRunningHandlers && Stopwatch.GetElapsedTime(_failedAt) < HandlerGrace && !stopping.IsCancellationRequested);

        // An interruption doesn't count toward any limit, so a job that exhausts the heap would otherwise run forever.
        failed.CountsAsCrash = handlers.HasUnreportedMemoryFailure;
    }

    private void SwitchTo(NodeHost node, CancellationToken stopping)
    {
        stopping.ThrowIfCancellationRequested();
        attach(node);
        node.Metrics.BeginAtZero();

        // Close the old node's fence, so that a thread of the old node that is still hanging can't write to the directory.
        var (replaced, closed) = (Node.Disk, node.Disk.Fence.CreateClosed());
        _current = new NodeInstance(node);
        replaced.Fence = closed;
    }

    private sealed class NodeInstance(NodeHost node)
    {
        public NodeHost Node => node;

        public long StartedAt { get; } = Stopwatch.GetTimestamp();

        /// <summary>Completes when the next node has started, or when it is certain that none will.</summary>
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsRestarting => node.Completion.IsFaulted && !node.HasFailedPermanently && !Replaced.Task.IsCompleted;
    }
}
