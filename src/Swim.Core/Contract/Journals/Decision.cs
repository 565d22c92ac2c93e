using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// One entry in the journal of a workflow method, from which the method's code is replayed. It records one resumption of the method: the
/// Unix time that the method saw, the inputs that it received, and the commands that it issued before it waited again.
/// </summary>
internal sealed record Decision(ulong Id, long TimeMs, IReadOnlyList<DecisionInput> Inputs, IReadOnlyList<DecisionCommand> Commands)
{
    // The encoding. Each `Then` appends a field that is omitted while it has its default value.
    private static readonly WireForm<Decision> Form = new WireForm<Decision>(
            4,
            static (ref to, decision) =>
            {
                to.Write(decision.Id);
                to.Write(decision.TimeMs);
                to.WriteList(decision.Inputs, DecisionInput.Write);
                to.WriteList(decision.Commands, DecisionCommand.Write);
            },
            static (ref from) => new(
                from.ReadUInt64(), from.ReadCount(), from.ReadList(DecisionInput.Read), from.ReadList(DecisionCommand.Read)))
        .Then(
            static decision => decision.Version != 0,
            static (ref to, decision) => to.Write(decision.Version),
            static (ref from, decision) => decision with { Version = from.ReadIndex() })
        .Then(
            static decision => decision.MinVersion != 0,
            static (ref to, decision) => to.Write(decision.MinVersion),
            static (ref from, decision) => decision with { MinVersion = from.ReadIndex() })
        .Then(
            static decision => decision.Sensitive.Length > 0,
            static (ref to, decision) => to.Write(decision.Sensitive),
            static (ref from, decision) => decision with { Sensitive = from.ReadText() })
        .Then(
            static decision => decision.CompensatesAbandoned,
            static (ref to, decision) => to.Write(decision.CompensatesAbandoned),
            static (ref from, decision) => decision with { CompensatesAbandoned = from.ReadBoolean() })
        .Then(
            static decision => decision.IsolatesSignals,
            static (ref to, decision) => to.Write(decision.IsolatesSignals),
            static (ref from, decision) => decision with { IsolatesSignals = from.ReadBoolean() });

    /// <summary>The version of the workflow method that made the decision. Zero stands for 1.</summary>
    public int Version { get; init; }

    /// <summary>The lowest version of the method that can continue the run, or 0 for any.</summary>
    public int MinVersion { get; init; }

    /// <summary>The run's sensitive paths, if this decision has added any.</summary>
    public string Sensitive { get; init; } = "";

    /// <summary>True in the first decision of a run that compensates the calls that succeed after the method has abandoned them.</summary>
    public bool CompensatesAbandoned { get; init; }

    /// <summary>True in the decision from which on a failure in a signal's handler affects only that signal.</summary>
    public bool IsolatesSignals { get; init; }

    public static void Write(ref MessagePackWriter writer, Decision decision) => Form.Write(ref writer, decision);

    public static Decision Read(ref MessagePackReader reader) => Form.Read(ref reader);
}
