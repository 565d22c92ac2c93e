using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// Asks a workflow method for its next decision. The planner sends it with an attempt, and the worker resumes the method's code and
/// responds with a <c>DecisionAnswer</c>.
/// </summary>
/// <param name="Id">The ID that the decision gets if its answer is stored.</param>
/// <param name="After">The ID of the previous decision, or 0 if there is none.</param>
/// <param name="TimeMs">The current time that the method sees, in Unix milliseconds.</param>
/// <param name="Inputs">The events since the previous decision, in order.</param>
internal sealed record DecisionRequest(ulong Id, ulong After, long TimeMs, IReadOnlyList<DecisionInput> Inputs)
{
    // The encoding. Each `Then` appends a field that is omitted while it has its default value.
    private static readonly WireForm<DecisionRequest> Form = new WireForm<DecisionRequest>(
            4,
            static (ref to, request) =>
            {
                to.Write(request.Id);
                to.Write(request.After);
                to.Write(request.TimeMs);
                to.WriteList(request.Inputs, DecisionInput.Write);
            },
            static (ref from) => new(from.ReadUInt64(), from.ReadUInt64(), from.ReadCount(), from.ReadList(DecisionInput.Read)))
        .Then(
            static request => request.MinVersion != 0,
            static (ref to, request) => to.Write(request.MinVersion),
            static (ref from, request) => request with { MinVersion = from.ReadIndex() })
        .Then(
            static request => request.DiscardedStep != 0,
            static (ref to, request) => to.Write(request.DiscardedStep),
            static (ref from, request) => request with { DiscardedStep = from.ReadIndex() })
        .Then(
            static request => request.MayIsolate,
            static (ref to, request) => to.Write(request.MayIsolate),
            static (ref from, request) => request with { MayIsolate = from.ReadBoolean() });

    /// <inheritdoc cref="Decision.MinVersion"/>
    public int MinVersion { get; init; }

    /// <summary>The wait whose signal an operator has discarded after it was received, or 0. Its handler must be aborted.</summary>
    public int DiscardedStep { get; init; }

    /// <summary>True if the run may compensate its signals and its abandoned calls separately. Older runs keep their rules.</summary>
    public bool MayIsolate { get; init; }

    public static void Write(ref MessagePackWriter writer, DecisionRequest request) => Form.Write(ref writer, request);

    public static DecisionRequest Read(ref MessagePackReader reader) => Form.Read(ref reader);
}
