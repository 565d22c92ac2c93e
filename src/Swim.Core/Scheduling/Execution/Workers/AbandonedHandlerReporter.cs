using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Scheduling;

/// <summary>
/// Tells a workflow's owners about a handler that hasn't stopped in time, so that they can explain it, and reject a manual retry beside it.
/// The worker isn't released from such an attempt, because it wouldn't report that the handler has returned.
/// </summary>
internal static class AbandonedHandlerReporter
{
    private const int PerWorkerMax = 256;

    public static void OnOverdue(ExecutorContext context, WorkerAttempt attempt)
    {
        if (attempt.IsDecision || attempt.Worker.Abandoned.Count >= PerWorkerMax) return;
        if (context.Placement.Lowest?.Meta.Level < ClusterVersion.V7) return;
        if (attempt.Worker.Abandoned.TryAdd(attempt.Token, attempt.Id)) Send(context, attempt.Id, isRunning: true);
    }

    public static void OnReturned(ExecutorContext context, Worker worker, string token)
    {
        if (worker.Abandoned.Remove(token, out var attempt)) Send(context, attempt, isRunning: false);
    }

    /// <summary>Repeats the reports, which would otherwise expire. A shutdown doesn't wait for these handlers.</summary>
    public static void Repeat(ExecutorContext context, Worker worker, bool isNodeDraining)
    {
        if (!worker.IsResponsive) return;
        foreach (var attempt in worker.Abandoned.Values) Send(context, attempt, isRunning: true);
        if (!worker.IsDraining && !isNodeDraining) return;
        foreach (var token in worker.Abandoned.Keys.Where(token => !worker.Attempts.ContainsKey(token)))
            context.Outbox.Add(new ReleaseWorker(worker.Connection, token));
        worker.Abandoned.Clear();
    }

    private static void Send(ExecutorContext context, AttemptId attempt, bool isRunning)
    {
        if (context.Placement.Lowest?.Meta.Level < ClusterVersion.V7) return;
        foreach (var owner in context.Placement.ActingOwners(Buckets.BucketOf(attempt.Workflow.Place)))
            context.Send(owner, new AbandonedHandler(attempt, isRunning));
    }
}

/// <summary>
/// Says whether a handler that hasn't stopped in time is still running. It is repeated every second, and only sent if every member
/// understands level 7.
/// </summary>
internal sealed record AbandonedHandler(AttemptId Attempt, bool IsRunning) : PeerMessage
{
    /// <inheritdoc/>
    public override PeerLane Lane => PeerLane.Tasks;

    internal static WireForm<AbandonedHandler> Form => new(
        2,
        static (ref to, message) =>
        {
            message.Attempt.Write(ref to);
            to.Write(message.IsRunning);
        },
        static (ref from) => new(AttemptId.Read(ref from), from.ReadBoolean()));
}
