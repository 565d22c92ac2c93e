using System.Buffers.Binary;
using System.Buffers.Text;
using MessagePack;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The opaque token by which a worker refers to an attempt. It contains everything that another node needs to take over the attempt if the
/// worker reconnects there. Its checksum detects corruption, but not forgery.
/// </summary>
internal sealed record AttemptToken(AttemptId Attempt, string Tool, long StartedUnixMs, TimeSpan Timeout)
{
    private const int LengthMax = 1_024;

    public string Encode()
    {
        var fields = CellPayloads.Write((ref writer) =>
        {
            Attempt.Write(ref writer);
            writer.Write(Tool);
            writer.Write(StartedUnixMs);
            writer.Write(Timeout.Ticks);
        });
        Span<byte> checksum = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(checksum, StableHash.Of(fields));
        return Base64Url.EncodeToString([.. checksum, .. fields]);
    }

    /// <summary>Parses a token that <see cref="Encode"/> produced. Returns null for any other text.</summary>
    public static AttemptToken? Decode(string text)
    {
        if (text.Length > LengthMax || !Base64Url.IsValid(text, out var length) || length <= sizeof(ulong)) return null;
        try
        {
            var reader = new MessagePackReader(Base64Url.DecodeFromChars(text).AsMemory(sizeof(ulong)));
            var token = new AttemptToken(
                AttemptId.Read(ref reader), reader.ReadText(), reader.ReadCount(),
                new TimeSpan(reader.ReadCount(WorkflowLimits.TimeoutMax.Ticks)));
            return token.Encode() == text ? token : null;
        }
        catch (Exception exception) when (Malformed.IsParseError(exception) || exception is FormatException)
        {
            return null;
        }
    }
}
