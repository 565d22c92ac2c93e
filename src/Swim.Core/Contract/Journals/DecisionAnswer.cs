using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;

namespace Swim.Core.Contract;

/// <summary>
/// A workflow method's response to a <c>DecisionRequest</c>, which lists what the method does next. The worker reports it as the output of
/// the method's attempt, and the planner stores it in the run's journal as a <c>Decision</c>.
/// </summary>
/// <param name="Documents">The canonical definitions of the workflows that the call commands run.</param>
/// <param name="Commands">The commands, in the order in which the method issued them.</param>
internal sealed record DecisionAnswer(IReadOnlyList<byte[]> Documents, IReadOnlyList<DecisionCommand> Commands)
{
    // The first byte of the encoding. It distinguishes a decision from the other kinds of output, JSON and a returned workflow.
    private const byte MarkerByte = 1;

    // The encoding. Each `Then` appends a field that is omitted while it has its default value.
    private static readonly WireForm<DecisionAnswer> Form = new WireForm<DecisionAnswer>(
            2,
            static (ref to, answer) =>
            {
                to.WriteList(answer.Documents, static (ref writer, document) => writer.Write(document));
                to.WriteList(answer.Commands, DecisionCommand.Write);
            },
            static (ref from) => new(from.ReadList(static (ref reader) => reader.ReadBinary()), from.ReadList(DecisionCommand.Read)))
        .Then(
            static answer => answer.Version != 0,
            static (ref to, answer) => to.Write(answer.Version),
            static (ref from, answer) => answer with { Version = from.ReadIndex() })
        .Then(
            static answer => answer.MinVersion != 0,
            static (ref to, answer) => to.Write(answer.MinVersion),
            static (ref from, answer) => answer with { MinVersion = from.ReadIndex() })
        .Then(
            static answer => answer.UsedInputTimes,
            static (ref to, answer) => to.Write(answer.UsedInputTimes),
            static (ref from, answer) => answer with { UsedInputTimes = from.ReadBoolean() })
        .Then(
            static answer => answer.Grants.Count > 0,
            static (ref to, answer) => to.WriteTexts(answer.Grants),
            static (ref from, answer) => answer with { Grants = from.ReadTexts() })
        .Then(
            static answer => answer.Sensitive.Length > 0,
            static (ref to, answer) => to.Write(answer.Sensitive),
            static (ref from, answer) => answer with { Sensitive = from.ReadText() })
        .Then(
            static answer => answer.CompensatesAbandoned,
            static (ref to, answer) => to.Write(answer.CompensatesAbandoned),
            static (ref from, answer) => answer with { CompensatesAbandoned = from.ReadBoolean() })
        .Then(
            static answer => answer.IsolatesSignals,
            static (ref to, answer) => to.Write(answer.IsolatesSignals),
            static (ref from, answer) => answer with { IsolatesSignals = from.ReadBoolean() });

    /// <inheritdoc cref="Decision.Version"/>
    public int Version { get; init; }

    /// <inheritdoc cref="Decision.MinVersion"/>
    public int MinVersion { get; init; }

    /// <summary>True if the decision depends on <see cref="DecisionInput.AtMs"/>, so that a replay needs those times.</summary>
    public bool UsedInputTimes { get; init; }

    /// <summary>The grants that the method declares for its steps.</summary>
    public IReadOnlyList<string> Grants { get; init; } = [];

    /// <summary>The sensitive paths of the values that the method has used so far.</summary>
    public string Sensitive { get; init; } = "";

    /// <summary>True if the worker asks for <see cref="Decision.CompensatesAbandoned"/>. Only the first decision counts.</summary>
    public bool CompensatesAbandoned { get; init; }

    /// <summary>True if the worker handles each of the run's signals like a request.</summary>
    public bool IsolatesSignals { get; init; }

    /// <summary>True if the method finishes its run in order to continue as a new run.</summary>
    public bool ContinuesAsNew => Commands is [.., { Kind: CommandKind.Continue }, { Kind: CommandKind.Return }];

    public static bool IsEncodedIn(ReadOnlyMemory<byte> output) => output.Span is [MarkerByte, ..];

    /// <summary>Decodes the output of an attempt. Returns null if the bytes weren't written by <see cref="Encode"/>.</summary>
    public static DecisionAnswer? Decode(ReadOnlyMemory<byte> output)
    {
        if (!IsEncodedIn(output)) return null;
        try
        {
            var reader = new MessagePackReader(output[1..]);
            return Form.Read(ref reader);
        }
        catch (Exception exception) when (Malformed.IsParseError(exception))
        {
            return null;
        }
    }

    /// <summary>Returns the bytes to report as the attempt's output.</summary>
    public byte[] Encode()
    {
        var buffer = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(buffer);
        writer.Write(MarkerByte);
        Form.Write(ref writer, this);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }
}
