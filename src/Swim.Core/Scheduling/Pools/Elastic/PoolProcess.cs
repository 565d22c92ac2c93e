namespace Swim.Core.Scheduling;

/// <summary>An action that the host must perform on a worker process of an elastic pool.</summary>
internal enum ProcessAction
{
    /// <summary>Start the process.</summary>
    Start,

    /// <summary>Assign no more tasks to the process.</summary>
    Retire,

    /// <summary>Send SIGTERM to the process.</summary>
    Terminate,

    /// <summary>Kill the process and everything that it started.</summary>
    Kill,
}

/// <summary>The reason why a worker process of an elastic pool has exited.</summary>
internal enum ExitReason
{
    /// <summary>The process exited by itself, or could not be started.</summary>
    Crashed,

    /// <summary>The pool no longer needed the process.</summary>
    Idle,

    /// <summary>One of the process's handlers ignored a cancellation.</summary>
    Hung,

    /// <summary>The process stopped answering pings.</summary>
    Silent,

    /// <summary>The process didn't connect in time.</summary>
    NotConnected,
}

/// <summary>
/// The lifecycle of one worker process in an elastic pool. It decides when the process is retired, asked to terminate, and killed. All
/// times are on the clock of its <c>PoolScaler</c>.
/// </summary>
internal sealed class PoolProcess(TimeSpan started, TimeSpan startTimeout)
{
    // How long the other attempts of a process with a hung handler may take to finish.
    private static readonly TimeSpan HungGrace = TimeSpan.FromSeconds(30);

    private TimeSpan _lastHeardAt = started;

    /// <summary>When the process is told to terminate even if it still has attempts. It is finite only for a hung process.</summary>
    private TimeSpan _terminateAt = TimeSpan.MaxValue;

    /// <summary>When the process is killed, or null until it has been told to terminate or has gone silent.</summary>
    private TimeSpan? _killAt;

    public WorkerLoad Load { get; private set; }

    public bool HasConnected { get; private set; }

    /// <summary>The reason why the process must stop, or null while it is wanted.</summary>
    public ExitReason? StopReason { get; private set; }

    // A silent worker still counts as heard for the first part of its lease, so only the rest of the lease is waited for here.
    private TimeSpan SilenceTimeout => HasConnected ? WorkerTiming.Lease - WorkerTiming.Silence : startTimeout;

    public void Observe(TimeSpan now, WorkerLoad load)
    {
        Load = load;
        if (load.IsHeard) (HasConnected, _lastHeardAt) = (true, now);
        if (load.Hangs && StopReason != ExitReason.Hung) (StopReason, _terminateAt) = (ExitReason.Hung, now + HungGrace);
        if (_killAt is null && now - _lastHeardAt >= SilenceTimeout)
            (StopReason, _killAt) = (StopReason ?? (HasConnected ? ExitReason.Silent : ExitReason.NotConnected), now);
    }

    /// <summary>Marks the process as no longer needed. It finishes its attempts first, however long they take.</summary>
    public void Dismiss() => StopReason ??= ExitReason.Idle;

    public ProcessAction? NextAction(TimeSpan now)
    {
        if (StopReason is null) return null;
        if (now >= _killAt) return ProcessAction.Kill;
        if (Load is { IsHeard: true, IsRetired: false }) return ProcessAction.Retire;
        if (StopReason == ExitReason.Hung && Load.Attempts == 0) return ProcessAction.Kill;
        if (_killAt is not null || (Load.Attempts > 0 && now < _terminateAt)) return null;
        _killAt = now + PoolScaler.StopGrace;
        return ProcessAction.Terminate;
    }
}
