using Swim.Core.Contract;

namespace Swim.Core.Scheduling;

/// <summary>
/// Reports the end of an attempt that a handler or worker ran, for the metrics. If the worker moved between nodes during the attempt, only
/// its last node reports it.
/// </summary>
/// <param name="Kind">The outcome.</param>
/// <param name="IsSnooze">True if the handler asked to run again later, which isn't a failure.</param>
/// <param name="Took">The time since the attempt was assigned, on whichever node.</param>
internal sealed record WorkerAttemptEnded(AttemptOutcomeKind Kind, bool IsSnooze, TimeSpan Took) : Notice;
