using Swim.Core.Contract;
using Swim.Core.Planning;

namespace Swim.Core.Execution.Workers;

/// <summary>
/// Sends <c>AttemptsHeld</c> heartbeats, which tell planners which attempts this node's workers are running. A progress report is sent
/// immediately, and further ones at most every 20 ms.
/// </summary>
internal sealed class HeldReports
{
    private const int BatchMax = 1_024;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly SortedDictionary<AttemptId, WorkerAttempt> _progressed = [];
    private bool _isPausing;

    /// <summary>Reports the given attempts that are still running and whose workers are responding.</summary>
    public static void Send(ExecutorCall call, IEnumerable<WorkerAttempt> attempts)
    {
        var running = attempts.Where(static attempt => !attempt.HasEnded && attempt.Worker.IsHeard);
        foreach (var ofPlanner in running.GroupBy(
            attempt => call.PlannerOf(attempt.Id), attempt => new HeldAttempt(attempt.Id, attempt.Progress)))
        {
            foreach (var batch in ofPlanner.Chunk(BatchMax)) call.Send(ofPlanner.Key, new AttemptsHeld(call.Placement.Epoch, batch));
        }
    }

    public void OnProgress(ExecutorCall call, WorkerAttempt attempt)
    {
        _progressed[attempt.Id] = attempt;
        if (!_isPausing) Flush(call);
    }

    /// <summary>Sends the pending progress reports. If there were any, further reports wait for the next interval.</summary>
    public void Flush(ExecutorCall call)
    {
        _isPausing = _progressed.Count > 0;
        if (_isPausing) call.Outbox.SetTimer(new NodeTimer(SchedulerCore.ProgressTimer, 0, 0), call.Now.After(Pause));
        Send(call, _progressed.Values);
        _progressed.Clear();
    }
}
