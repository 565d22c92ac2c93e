namespace Swim.Core.Contract;

/// <summary>
/// Identifies a timer that a core (a state machine without a clock of its own) has set. The host passes the value back unchanged when the
/// timer is due. Timers are never cancelled. Instead, the core ignores a timer whose <paramref name="Token"/> is outdated.
/// </summary>
/// <param name="Kind">The kind of timer. Each core defines its own numbers.</param>
/// <param name="Subject">The item that the timer applies to, such as a sequence number, a node or a bucket.</param>
/// <param name="Token">Distinguishes this timer from earlier timers with the same kind and subject.</param>
internal readonly record struct NodeTimer(int Kind, ulong Subject, long Token);

/// <summary>
/// Tells the host to pass <paramref name="Timer"/> back to the core when the monotonic clock reaches <paramref name="DueTicks"/>. Unlike
/// messages, this output never waits for the log to be written.
/// </summary>
internal sealed record SetTimer(NodeTimer Timer, long DueTicks) : Output;

/// <summary>
/// The base type of the diagnostic events that a core reports for the host to log and count. Each area of the core declares its own
/// notices. Correctness never depends on them.
/// </summary>
internal abstract record Notice : Output;
