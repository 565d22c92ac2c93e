namespace Swim.Core.Workflows;

/// <summary>The indexes and counts of the <see cref="RunTable"/> that include a run, as of the table's last update of that run.</summary>
[Flags]
internal enum RunIndexFlags : byte
{
    None = 0,

    /// <summary>The run is open, or the planner still has to review its outcome.</summary>
    MayHaveWork = 1,

    /// <summary>The run hasn't finished.</summary>
    Running = 2,

    /// <summary>The run is an open run of a workflow method.</summary>
    Method = 4,

    /// <summary>An executor may be running one of the run's tasks.</summary>
    HasAttempts = 8,
}
