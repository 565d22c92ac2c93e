using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;

namespace Swim.Core.State;

/// <summary>
/// An immutable snapshot of the worker pools and individual handlers that an operator has paused or throttled. It is built from cells in
/// the system bucket, which holds cluster-wide state. The planner consults it before it starts a task. See docs/internals/jobs.md.
/// </summary>
internal sealed class PoolPauseTable
{
    /// <summary>The maximum number of active pauses. It is low because every page of a repair carries them all.</summary>
    public const int ActiveMax = 100;

    /// <summary>
    /// The maximum number of stored pauses. A resumed pool or handler keeps its cell, so that an outdated replica can't pause it again.
    /// </summary>
    public const int StoredMax = 10_000;

    private readonly Dictionary<(string Namespace, string Name), (PoolPause Pause, Limit? Throttle)> _byName = [];

    public PoolPauseTable(IReadOnlyCollection<Cell> stored)
    {
        StoredCount = stored.Count;
        Cells = [.. stored.Where(static cell => Read(cell).IsActive)];
        Active = [.. Cells.Select(Read)];
        foreach (var pause in Active)
            _byName[(pause.Namespace, pause.Name)] = (pause, Limit.OfRate($"swim-throttle/{pause.Name}", pause.Rate));
    }

    /// <summary>The number of stored cells, including those of pauses that have ended.</summary>
    public int StoredCount { get; }

    /// <summary>The cells of the active pauses, in the order of their keys.</summary>
    public IReadOnlyList<Cell> Cells { get; }

    /// <summary>The active pauses. A pause is active while its pool or handler is either paused or throttled.</summary>
    public IReadOnlyList<PoolPause> Active { get; }

    public static CellKey KeyOf(PoolPause pause) =>
        new(SystemCells.Id, CellKind.PoolPaused, new Subkey(StableHash.Of(pause.Namespace), StableHash.Of(pause.Name)));

    /// <summary>Returns the pause that keeps the task from starting, or null.</summary>
    public PoolPause? PauseOf(WorkflowCells cells, TaskDefinition task) =>
        _byName.Count == 0 ? null : Matching(cells, task).FirstOrDefault(static match => match.Pause.IsPaused).Pause;

    /// <summary>Returns the rate limits under which the task's handler and pool were resumed, in that order.</summary>
    public Limit[] ThrottlesOf(WorkflowCells cells, TaskDefinition task) =>
        _byName.Count == 0 ? [] : [.. Matching(cells, task).Select(static match => match.Throttle).OfType<Limit>()];

    private static PoolPause Read(Cell cell) => CellPayloads.Read(cell, PoolPause.Form.Read);

    // A handler is paused under the name of the task's tool, which has the form `pool:task`.
    private IEnumerable<(PoolPause Pause, Limit? Throttle)> Matching(WorkflowCells cells, TaskDefinition task)
    {
        if (!task.Need.IsForWorker) yield break;
        if (_byName.TryGetValue((cells.Submission!.Namespace, task.Tool), out var handlerPause)) yield return handlerPause;
        if (_byName.TryGetValue((cells.Submission.Namespace, task.Need.Pool), out var poolPause)) yield return poolPause;
    }
}
