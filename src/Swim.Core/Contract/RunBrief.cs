using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>What an unfinished workflow is doing. If its tasks have different activities, the lowest value applies.</summary>
internal enum RunActivity : byte
{
    /// <summary>The workflow has finished, or its owner runs a version that doesn't report activities.</summary>
    None = 0,

    /// <summary>An attempt has been assigned or is running.</summary>
    Running = 1,

    /// <summary>A task is due, and is waiting for a slot or a permit.</summary>
    Queued = 2,

    /// <summary>A task is waiting for its retry delay to pass.</summary>
    Retrying = 3,

    /// <summary>A task is waiting for a delay to pass, or its handler has postponed (snoozed) its work.</summary>
    Scheduled = 4,

    /// <summary>The workflow is waiting for an event, its parent, an earlier workflow with the same key, or the end of its pause.</summary>
    Waiting = 5,
}

/// <summary>A workflow's activity, key and input summary, which views and lists include.</summary>
/// <param name="Activity">What the workflow is doing.</param>
/// <param name="DueUnixMs">
/// The time at which a scheduled or retrying workflow continues, or since which a queued workflow has been ready. It is 0 otherwise.
/// </param>
/// <param name="Key">The idempotency key. It is empty if a client generated the key at random.</param>
/// <param name="Input">A short, single-line summary of the input.</param>
internal sealed record RunBrief(RunActivity Activity, long DueUnixMs, string Key, string Input)
{
    /// <summary>The number of activities, including <see cref="RunActivity.None"/>.</summary>
    public const int ActivityCount = (int)RunActivity.Waiting + 1;

    public static WireForm<RunBrief> Form { get; } = new WireForm<RunBrief>(
        4,
        static (ref to, brief) =>
        {
            to.Write((byte)brief.Activity);
            to.Write(brief.DueUnixMs);
            to.Write(brief.Key);
            to.Write(brief.Input);
        },
        static (ref from) => new((RunActivity)from.ReadByte(), from.ReadInt64(), from.ReadText(), from.ReadText()))
        .Then(
            static brief => brief.IsMethod,
            static (ref to, brief) => to.Write(brief.IsMethod),
            static (ref from, brief) => brief with { IsMethod = from.ReadBoolean() })
        .Then(
            static brief => brief.Chain is not null,
            static (ref to, brief) => to.WriteOptional(brief.Chain, RunChain.Write),
            static (ref from, brief) => brief with { Chain = from.ReadOptional(RunChain.Read) });

    /// <summary>
    /// True if the workflow is the run of a workflow method. It is set only in the view of one workflow, and not in lists.
    /// </summary>
    public bool IsMethod { get; init; }

    /// <summary>
    /// The run's position in its chain (a series of runs in which each has continued as the next), or null if the run isn't in one. It is
    /// set only in the view of one workflow, and not in lists.
    /// </summary>
    public RunChain? Chain { get; init; }

    /// <summary>Creates an instance, or returns null if there is nothing to report, so that the reply needs no extra bytes.</summary>
    public static RunBrief? Of(RunActivity activity, long dueUnixMs, string key, string input) =>
        activity == RunActivity.None && key.Length == 0 && input.Length == 0 ? null : new(activity, dueUnixMs, key, input);
}
