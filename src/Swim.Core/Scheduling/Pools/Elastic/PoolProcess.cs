namespace Swim.Core.Pools.Elastic;

/// <summary>What a host must do with a process of a pool.</summary>
public enum ProcessAction
{
    /// <summary>Start it.</summary>
    Start,

    /// <summary>Give it no more tasks.</summary>
    Retire,

    /// <summary>Send it SIGTERM.</summary>
    Terminate,

    /// <summary>Kill it and all that it started.</summary>
    Kill,
}

/// <summary>Why a process of a pool has ended.</summary>
public enum ExitReason
{
    /// <summary>By itself, or it could not be started.</summary>
    Crashed,

    /// <summary>It was not needed.</summary>
    Idle,

    /// <summary>One of its handlers ignored a cancel.</summary>
    Hung,

    /// <summary>It stopped answering pings.</summary>
    Silent,

    /// <summary>It did not connect in time.</summary>
    NotConnected,
}

/// <summary>One process of a pool, from its start to its end: when it is asked to stop, and when it is killed.</summary>
internal sealed class PoolProcess(TimeSpan started, TimeSpan startTimeout)
{
    // The other attempts of a process with a hung handler have so long to finish.
    private static readonly TimeSpan HungGrace = TimeSpan.FromSeconds(30);

    private TimeSpan _heard = started;
    private TimeSpan _terminateAt = TimeSpan.MaxValue;
    private TimeSpan? _killAt;

    public WorkerLoad Load { get; private set; }

    public bool HasConnected { get; private set; }

    /// <summary>Why it must end; null while it is wanted.</summary>
    public ExitReason? Verdict { get; private set; }

    // A worker counts as heard for the first part of its lease.
    private TimeSpan Patience => HasConnected ? WorkerTiming.Lease - WorkerTiming.Silence : startTimeout;

    public void Observe(TimeSpan now, WorkerLoad load)
    {
        Load = load;
        if (load.IsHeard) (HasConnected, _heard) = (true, now);
        if (load.Hangs && Verdict != ExitReason.Hung) (Verdict, _terminateAt) = (ExitReason.Hung, now + HungGrace);
        if (_killAt is null && now - _heard >= Patience)
            (Verdict, _killAt) = (Verdict ?? (HasConnected ? ExitReason.Silent : ExitReason.NotConnected), now);
    }

    /// <summary>It is not needed. It finishes its attempts first, however long they take.</summary>
    public void Dismiss() => Verdict ??= ExitReason.Idle;

    public ProcessAction? NextAction(TimeSpan now)
    {
        if (Verdict is null) return null;
        if (now >= _killAt) return ProcessAction.Kill;
        if (Load is { IsHeard: true, IsRetired: false }) return ProcessAction.Retire;
        if (Verdict == ExitReason.Hung && Load.Attempts == 0) return ProcessAction.Kill;
        if (_killAt is not null || (Load.Attempts > 0 && now < _terminateAt)) return null;
        _killAt = now + PoolScaler.StopGrace;
        return ProcessAction.Terminate;
    }
}
