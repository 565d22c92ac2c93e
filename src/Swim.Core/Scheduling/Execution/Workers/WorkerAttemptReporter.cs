using Swim.Core.Contract;

namespace Swim.Core.Scheduling;

/// <summary>
/// Sends <c>AttemptsHeld</c> heartbeats, which tell planners which attempts this node's workers are running. A progress report is sent
/// immediately, and further ones at most every 20 ms.
/// </summary>
internal sealed class WorkerAttemptReporter
{
    private const int BatchMax = 1_024;
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(20);

    private readonly SortedDictionary<AttemptId, WorkerAttempt> _progressed = [];
    private bool _isThrottling;

    /// <summary>Reports the given attempts that are still running and whose workers are responding.</summary>
    public static void Send(ExecutorContext context, IEnumerable<WorkerAttempt> attempts)
    {
        var running = attempts.Where(static attempt => !attempt.HasEnded && attempt.Worker.IsResponsive);
        foreach (var plannerAttempts in running.GroupBy(
            attempt => context.PlannerOf(attempt.Id), attempt => new HeldAttempt(attempt.Id, attempt.Progress)))
        {
            foreach (var batch in plannerAttempts.Chunk(BatchMax))
                context.Send(plannerAttempts.Key, new AttemptsHeld(context.Placement.Epoch, batch));
        }
    }

    public void OnProgress(ExecutorContext context, WorkerAttempt attempt)
    {
        _progressed[attempt.Id] = attempt;
        if (!_isThrottling) Flush(context);
    }

    /// <summary>Sends the pending progress reports. If there were any, further reports wait for the next interval.</summary>
    public void Flush(ExecutorContext context)
    {
        _isThrottling = _progressed.Count > 0;
        if (_isThrottling) context.Outbox.SetTimer(new NodeTimer(SchedulerCore.ProgressTimer, 0, 0), context.Now.After(ProgressInterval));
        Send(context, _progressed.Values);
        _progressed.Clear();
    }
}
