using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Workflows;

/// <summary>
/// What counts and the choice of runs to wake need to know about a dormant run, apart from its times. Many runs share one kind, so a
/// history file lists each kind once. See docs/internals/dormant-runs.md.
/// </summary>
/// <param name="Namespace">The run's namespace.</param>
/// <param name="Activity">What the run does until it is due.</param>
/// <param name="Need">See <see cref="IdleMark.Need"/>.</param>
/// <param name="Priority">See <see cref="IdleMark.Priority"/>.</param>
/// <param name="Backlog">See <see cref="IdleMark.Backlog"/>.</param>
internal sealed record WaitKind(string Namespace, RunActivity Activity, TaskNeed? Need, Priority Priority, int Backlog)
{
    private const int Fields = 10;

    /// <summary>The concerns that depend neither on the time nor on the cluster.</summary>
    public Concerns Concerns { get; init; }

    /// <summary>See <see cref="OpenWork.KeepsFailing"/>.</summary>
    public bool KeepsFailing { get; init; }

    public bool IsMethod { get; init; }

    /// <summary>True if the run is paused, so that it doesn't count as queued when it is due.</summary>
    public bool IsHeld { get; init; }

    /// <summary>The number of tasks that wait for their next attempt, by what they need.</summary>
    public IReadOnlyList<(TaskNeed Need, int Count)> Retrying { get; init; } = [];

    public static WaitKind Read(ref MessagePackReader reader)
    {
        reader.ExpectFields(Fields);
        return new WaitKind(
            reader.ReadText(), (RunActivity)reader.ReadByte(), reader.ReadOptional(IdleMark.ReadNeed), (Priority)reader.ReadByte(),
            reader.ReadIndex())
        {
            Concerns = (Concerns)reader.ReadIndex(),
            KeepsFailing = reader.ReadBoolean(),
            IsMethod = reader.ReadBoolean(),
            IsHeld = reader.ReadBoolean(),
            Retrying = reader.ReadPairs(static (ref from) => (IdleMark.ReadNeed(ref from), from.ReadIndex())),
        };
    }

    public static void Write(ref MessagePackWriter writer, WaitKind kind)
    {
        writer.WriteArrayHeader(Fields);
        writer.Write(kind.Namespace);
        writer.Write((byte)kind.Activity);
        writer.WriteOptional(kind.Need, IdleMark.WriteNeed);
        writer.Write((byte)kind.Priority);
        writer.Write(kind.Backlog);
        writer.Write((int)kind.Concerns);
        writer.Write(kind.KeepsFailing);
        writer.Write(kind.IsMethod);
        writer.Write(kind.IsHeld);
        writer.WritePairs(kind.Retrying, static (ref to, tasks) =>
        {
            IdleMark.WriteNeed(ref to, tasks.Need);
            to.Write(tasks.Count);
        });
    }

    public bool Equals(WaitKind? other) => other is not null && Scalars == other.Scalars && Retrying.SequenceEqual(other.Retrying);

    public override int GetHashCode() => Scalars.GetHashCode();

    private (string, RunActivity, TaskNeed?, Priority, int, Concerns, bool, bool, bool) Scalars =>
        (Namespace, Activity, Need, Priority, Backlog, Concerns, KeepsFailing, IsMethod, IsHeld);
}

/// <summary>What a dormant run is doing, as a function of the time. Times are in Unix milliseconds.</summary>
/// <param name="Before">The activity until <paramref name="WakeMs"/>.</param>
/// <param name="WakeMs">See <see cref="IdleMark.WakeMs"/>.</param>
/// <param name="IsHeld">See <see cref="WaitKind.IsHeld"/>.</param>
internal sealed record DormantActivity(DueActivity Before, long WakeMs, bool IsHeld)
{
    public DueActivity At(long nowMs) => WakeMs > nowMs ? Before : IsHeld ? DueActivity.Waiting : new(RunActivity.Queued, WakeMs);
}
