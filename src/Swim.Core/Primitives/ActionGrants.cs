namespace Swim.Core.Primitives;

/// <summary>
/// Specifies the single actions that grants can allow without a whole role. The text form of an action is its name in lowercase.
/// </summary>
[Flags]
internal enum ActionGrants
{
    None = 0,

    /// <summary>Enqueue jobs, submit workflows and save schedules. The caller chooses what runs, and with which arguments.</summary>
    Enqueue = 1 << 0,

    Retry = 1 << 1,

    /// <summary>Answer an approval that a run is waiting for.</summary>
    Approve = 1 << 2,

    /// <summary>Send and discard signals. An approval is a signal too.</summary>
    Signal = 1 << 3,

    Cancel = 1 << 4,

    Reschedule = 1 << 5,

    /// <summary>Pause and resume runs.</summary>
    Pause = 1 << 6,

    /// <summary>Roll runs back, and waive their compensations.</summary>
    Rollback = 1 << 7,

    /// <summary>Pause, resume, trigger, backfill and delete schedules, and change their times.</summary>
    Schedules = 1 << 8,

    /// <summary>Delete finished runs.</summary>
    Delete = 1 << 9,

    /// <summary>Pause, throttle and resume pools and handlers, and close circuit breakers.</summary>
    Pools = 1 << 10,

    /// <summary>Get the real values of sensitive members. No role lists it: see <see cref="Grants.MayReveal"/>.</summary>
    Reveal = 1 << 11,
}
