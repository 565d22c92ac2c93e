namespace Swim.Simulation.Backlogs;

/// <summary>The kinds of work that can fill a node.</summary>
internal enum BacklogKind
{
    Jobs,
    DelayedJobs,

    /// <summary>Documents with a loop, whose elements are child workflows.</summary>
    Documents,

    /// <summary>Jobs whose handler enqueues a job of the same size.</summary>
    FollowUps,

    /// <summary>Methods that call a step and then enqueue a job.</summary>
    Enqueues,

    /// <summary>Methods that enqueue a job which is due in a month.</summary>
    Reminders,

    /// <summary>Methods that start a method, which enqueues a job.</summary>
    Relays,

    /// <summary>Methods that start an entity with a request. The entity enqueues a job before it replies, and never finishes.</summary>
    Entities,

    /// <summary>Methods that enqueue several jobs at once.</summary>
    FanOuts,

    /// <summary>Methods that call a child method, which enqueues a job.</summary>
    Children,

    /// <summary>Methods that continue as a new run in their first decision.</summary>
    Continues,

    /// <summary>Methods that call three steps with large results, and sleep in between.</summary>
    Sleepers,

    /// <summary>One method that enqueues more jobs than fit in memory.</summary>
    Flood,
}
