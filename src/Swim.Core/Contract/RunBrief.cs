using Swim.Core.Contract.Journals;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>What an open workflow is doing. Where its tasks differ, the lowest number counts.</summary>
internal enum RunActivity : byte
{
    /// <summary>It has ended, or its owner is too old to tell.</summary>
    None = 0,

    /// <summary>An attempt is claimed or runs.</summary>
    Running = 1,

    /// <summary>A task is due, and needs a slot or a permit.</summary>
    Queued = 2,

    /// <summary>A task awaits the end of its backoff.</summary>
    Retrying = 3,

    /// <summary>A task awaits the end of a delay or a snooze.</summary>
    Scheduled = 4,

    /// <summary>It awaits an event, its parent, an earlier workflow with its key, or the end of its pause.</summary>
    Waiting = 5,
}

/// <summary>What views and lists tell of a workflow from language level 4 on.</summary>
/// <param name="Activity">What it is doing.</param>
/// <param name="DueUnixMs">When a scheduled or retrying workflow goes on, or since when a queued one could. Otherwise it is 0.</param>
/// <param name="Key">Its idempotency key, unless a client has drawn that.</param>
/// <param name="Input">Its input in one short line.</param>
internal sealed record RunBrief(RunActivity Activity, long DueUnixMs, string Key, string Input)
{
    public const int Level = 4;

    /// <summary>The number of activities, with <see cref="RunActivity.None"/>.</summary>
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
            Level,
            static brief => brief.IsMethod,
            static (ref to, brief) => to.Write(brief.IsMethod),
            static (ref from, brief) => brief with { IsMethod = from.ReadBoolean() })
        .Then(
            JournalLimits.LevelOfChains,
            static brief => brief.Chain is not null,
            static (ref to, brief) => to.WriteOptional(brief.Chain, RunChain.Write),
            static (ref from, brief) => brief with { Chain = from.ReadOptional(RunChain.Read) });

    /// <summary>True in the view of a workflow method's run. Lists do not tell it.</summary>
    public bool IsMethod { get; init; }

    /// <summary>It is set in the view of a run that has continued or is a successor. Lists do not tell it.</summary>
    public RunChain? Chain { get; init; }

    /// <summary>Gives null where there is nothing to tell, so that such a workflow takes no further bytes.</summary>
    public static RunBrief? Of(RunActivity activity, long dueUnixMs, string key, string input) =>
        activity == RunActivity.None && key.Length == 0 && input.Length == 0 ? null : new(activity, dueUnixMs, key, input);
}
