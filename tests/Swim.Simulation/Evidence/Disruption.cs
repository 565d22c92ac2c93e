namespace Swim.Simulation.Evidence;

/// <summary>The ways in which faults can affect a node.</summary>
[Flags]
internal enum Disruption
{
    None = 0,

    /// <summary>The node is draining, down or starting, for any reason.</summary>
    Down = 1 << 0,

    /// <summary>Its process was killed.</summary>
    Crash = 1 << 1,

    /// <summary>It is leaving the cluster.</summary>
    Leave = 1 << 2,

    /// <summary>A link to or from it is broken or still recovering from a demotion, or it doesn't know of a running node.</summary>
    Partition = 1 << 3,

    /// <summary>The network loses or reorders messages.</summary>
    MessageLoss = 1 << 4,

    /// <summary>Its process is frozen, or its state loop is starved.</summary>
    Stall = 1 << 5,

    /// <summary>Its disk or one of its links is slow, or its UDP packets are blocked.</summary>
    Latency = 1 << 6,

    DiskFull = 1 << 7,

    /// <summary>Its clock is off by up to a few seconds.</summary>
    ClockSkew = 1 << 8,

    /// <summary>Its clock is far off, or its timestamps are in the future.</summary>
    WrongClock = 1 << 9,

    /// <summary>Its clock has jumped, possibly together with all others.</summary>
    ClockJump = 1 << 10,

    /// <summary>Its hash ring has changed.</summary>
    RingChange = 1 << 11,

    /// <summary>Workflows take a quarter of its memory, which is the lowest limit at which a task can fail.</summary>
    MemoryPressure = 1 << 12,

    /// <summary>Its disk is nearly full, so it stores no new work.</summary>
    DiskShort = 1 << 13,

    /// <summary>Everything that can keep nodes from hearing each other in time.</summary>
    AnyFault = MemoryPressure - 1,
}
