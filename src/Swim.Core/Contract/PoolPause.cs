using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// An operator's setting that pauses or throttles a namespace's tasks for one worker pool or handler. Every member stores it, and planners
/// check it before they start a task.
/// </summary>
/// <param name="Namespace">The namespace.</param>
/// <param name="Name">The name of a pool, or of a handler as <c>pool:task</c>.</param>
/// <param name="IsPaused">True if no task may start.</param>
/// <param name="Rate">The rate limit with which the pool was resumed, such as <c>100/1m</c>. It is empty if there is none.</param>
/// <param name="Reason">The operator's note.</param>
/// <param name="By">The operator's name. It is empty without TLS.</param>
/// <param name="SinceUnixMs">The time at which the change was requested.</param>
internal sealed record PoolPause(
    string Namespace, string Name, bool IsPaused, string Rate = "", string Reason = "", string By = "", long SinceUnixMs = 0)
{
    private const int TextBytesMax = 1_024;

    public static WireForm<PoolPause> Form { get; } = new(
        7,
        static (ref to, pause) =>
        {
            to.Write(pause.Namespace);
            to.Write(pause.Name);
            to.Write(pause.IsPaused);
            to.Write(pause.Rate);
            to.Write(pause.Reason);
            to.Write(pause.By);
            to.Write(pause.SinceUnixMs);
        },
        static (ref from) => new(
            from.ReadText(TextBytesMax), from.ReadText(TextBytesMax), from.ReadBoolean(), from.ReadText(TextBytesMax),
            from.ReadText(TextBytesMax), from.ReadText(TextBytesMax), from.ReadCount()));

    /// <summary>True while the pool is paused or throttled. It is false once the pool has been resumed without a rate limit.</summary>
    public bool IsActive => IsPaused || Rate.Length > 0;
}

/// <summary>Lists the active pauses of a namespace, and then stores <paramref name="Set"/> unless it is null.</summary>
internal sealed record PoolPausesCommand(string Namespace, PoolPause? Set = null) : SystemCommand
{
    internal static WireForm<PoolPausesCommand> Form => CommandForm.Of<PoolPausesCommand>(
        1,
        static (ref to, command) => PoolPause.Form.Write(ref to, command.Set),
        static (ref from, ns, _) => new(ns, from.ReadOptional(PoolPause.Form.Read)),
        static command => (command.Namespace, default));

    internal override bool IsRead => Set is null;
}

/// <summary>
/// The reply to a <c>PoolPausesCommand</c>: the pauses that were active before the command, and how durable its change is.
/// </summary>
internal sealed record PoolPausesShown(IReadOnlyList<PoolPause> Active, AckLevel Acked) : Reply
{
    internal static WireForm<PoolPausesShown> Form => new(
        2,
        static (ref to, reply) =>
        {
            PoolPause.Form.WriteList(ref to, reply.Active);
            to.Write((byte)reply.Acked);
        },
        static (ref from) => new(from.ReadList(PoolPause.Form.Read), from.ReadOneOf(AckLevel.None, AckLevel.All)));
}
