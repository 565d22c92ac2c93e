using System.Text.Json.Nodes;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>
/// Runs the built-in tools for one simulated process. A tool's result is computed immediately, and is reported in virtual time after the
/// tool's own delay plus a short random working time.
/// </summary>
internal sealed class TaskRunner(
    NodeSetup setup, ProcessLife life, NodeClock clock, SimWorld world, Prng prng, Action<AttemptId, AttemptOutcome> onEnd)
{
    private static readonly TimeSpan WorkMin = TimeSpan.FromMilliseconds(0.05);
    private static readonly TimeSpan WorkMax = TimeSpan.FromMilliseconds(2);

    private readonly SortedDictionary<AttemptId, ActiveAttempt> _running = [];

    private sealed record ActiveAttempt(StartTask Task, long StartedUnixMs)
    {
        public long EndTicks { get; set; }
    }

    /// <summary>The time until the first attempt finishes or times out, or null if none is running.</summary>
    public TimeSpan? UntilEnd => _running.Values.Min(running => (TimeSpan?)new TimeSpan(running.EndTicks - world.Timeline.Ticks));

    /// <summary>Starts an attempt.</summary>
    public void Start(StartTask task)
    {
        Invariant.Holds(!_running.ContainsKey(task.Attempt), "an attempt is started once in a life");
        if (world.SkipsHandler(task.Arguments)) task = task with { Tool = "builtin:delay", Arguments = """{"ms":0}"""u8.ToArray() };
        world.Observers.OnTaskStarted(setup.Index, task);
        var running = new ActiveAttempt(task, clock.Now.WallMs);
        _running[task.Attempt] = running;
        var result = Run(task);
        var work = prng.Between(WorkMin, WorkMax);
        var timesOut = result.Delay > task.Timeout;
        var wait = timesOut ? task.Timeout : result.Delay + work;
        if (timesOut) result = ToolOutcome.Failed(ToolFailureCode.Timeout, $"The attempt ran longer than {task.Timeout}.", retryable: true);
        running.EndTicks = world.Timeline.Ticks + wait.Ticks;
        ScheduleCompletion(running, wait, result);
    }

    /// <summary>Stops an attempt, if it is still running.</summary>
    public void Stop(StopTask stop)
    {
        if (!_running.TryGetValue(stop.Attempt, out var running)) return;
        // Replacing the object with a copy cancels the completion that is already scheduled, which compares references.
        running = running with { };
        _running[stop.Attempt] = running;
        ScheduleCompletion(running, TimeSpan.Zero, null);
    }

    private ToolOutcome Run(StartTask task) =>
        CanonicalJson.TryRead(task.Arguments.Span, out var arguments) && arguments is JsonObject members
            ? world.Tools(setup.Index, task.Tool, members) ?? BuiltinTools.Run(task.Tool, members)
            : ToolOutcome.Failed(ToolFailureCode.InvalidArgument, "The arguments are not a JSON object.");

    private void ScheduleCompletion(ActiveAttempt running, TimeSpan after, ToolOutcome? result) =>
        world.Timeline.After(after, new SimEvent(EventKind.TaskEnd, setup.Index, life, default, () =>
        {
            var attempt = running.Task.Attempt;
            if (!_running.TryGetValue(attempt, out var current) || !ReferenceEquals(current, running)) return;
            _running.Remove(attempt);
            var outcome = Outcome(running, result);
            world.Observers.OnTaskEnded(setup.Index, running.Task, outcome);
            onEnd(attempt, outcome);
        }));

    private AttemptOutcome Outcome(ActiveAttempt running, ToolOutcome? result)
    {
        var kind = result switch
        {
            null => AttemptOutcomeKind.Stopped,
            { IsSuccess: true } => AttemptOutcomeKind.Succeeded,
            _ => AttemptOutcomeKind.Failed,
        };
        return new AttemptOutcome(
            kind, result?.OutputJson ?? default, result?.Failure ?? TaskFailure.None, running.StartedUnixMs, clock.Now.WallMs);
    }
}
