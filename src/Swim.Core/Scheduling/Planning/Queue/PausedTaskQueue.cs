using Swim.Core.Contract;

namespace Swim.Core.Scheduling;

/// <summary>Holds the ready tasks of paused pools and handlers, and releases them one by one, in the order of the ready queue.</summary>
internal sealed class PausedTaskQueue(TimeSpan aging)
{
    private const string NoPause = "";

    // Each pause has one line (sub-queue). `_releasing` has the lines whose pause has ended, which take turns.
    private readonly FairQueue<TaskRef, string> _tasks = new(aging, static line => line);
    private readonly Queue<string> _releasing = [];

    /// <summary>Holds a task until its pause ends.</summary>
    public void Hold(ResolvedTaskOptions options, PoolPause pause) => _tasks.Enter(options.Ref, LineOf(pause), options.Precedence);

    /// <summary>Holds a task only until the next <see cref="Release"/>, so that it is planned again in its turn.</summary>
    public void HoldBriefly(TaskRef task, Precedence precedence) => _tasks.Enter(task, NoPause, precedence);

    public void Leave(TaskRef task) => _tasks.Leave(task);

    public void Age(long nowMs) => _tasks.Age(nowMs);

    /// <summary>Starts to release the tasks whose pause is no longer in the given list.</summary>
    public void Release(IEnumerable<PoolPause> active)
    {
        _releasing.Clear();
        var paused = active.Where(static pause => pause.IsPaused).Select(LineOf);
        foreach (var line in _tasks.Lines.Select(static line => line.Key).Except(paused)) _releasing.Enqueue(line);
    }

    public TaskRef? TakeReleased()
    {
        while (_releasing.TryDequeue(out var line))
        {
            if (_tasks.FirstOf(line) is not { } first) continue;
            _releasing.Enqueue(line);
            _tasks.Serve(first);
            return first.Item;
        }

        return null;
    }

    private static string LineOf(PoolPause pause) => $"{pause.Name} {pause.Namespace}";
}
