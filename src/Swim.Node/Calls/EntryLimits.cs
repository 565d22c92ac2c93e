using System.Buffers;
using System.Text.Json;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Swim.Client.Jobs;
using Swim.Core.Workflows;
using static Google.Protobuf.WireFormat;

namespace Swim.Node.Calls;

/// <summary>
/// Counts the entries of a request before it is parsed, and throws an API error at the first one beyond a limit. A limit on bytes isn't
/// enough, because an empty entry has two bytes in a request, and hundreds once it is an object.
/// </summary>
internal static class EntryLimits
{
    /// <summary>The limit for the submissions of one batch.</summary>
    public const int BatchMax = 1_000;

    /// <summary>
    /// The limit for all entries of a request together. It has room for a full batch whose jobs have all the labels, headers and aliases
    /// that they may have.
    /// </summary>
    public const int TotalMax = 250_000;

    // The limit for one field of a job or workflow in JSON, which is copied several times on its way into a message.
    private const int JsonFieldMax = 10_000;

    // An entry has at least two bytes, so a request of this size is within every limit.
    private const int UncountedBytesMax = 2 * BatchMax;

    /// <summary>Checks a request in the protobuf encoding. Its entries are the elements of lists and maps, and unknown fields.</summary>
    /// <param name="request">The whole message.</param>
    /// <param name="type">Returns the message's descriptor. Building one takes time, so this isn't called for a small request.</param>
    public static void Check(ReadOnlySequence<byte> request, Func<MessageDescriptor> type)
    {
        if (request.Length > UncountedBytesMax) Count(request, type(), total: 0);
    }

    /// <summary>Checks a batch in JSON. Its entries are all values. Malformed JSON is left for the parser to report.</summary>
    public static void CheckJsonBatch(ReadOnlySpan<byte> batch)
    {
        var reader = new Utf8JsonReader(batch);
        var (total, submissions) = (0, 0);
        try
        {
            while (reader.Read())
            {
                if (reader.TokenType is JsonTokenType.PropertyName or JsonTokenType.EndObject or JsonTokenType.EndArray) continue;
                if (reader.CurrentDepth == 2 && ++submissions > BatchMax) throw BatchTooLarge();
                if (++total > TotalMax) throw TooMany("The request", TotalMax);
            }
        }
        catch (JsonException)
        {
            // The parser stops at the same place, and its message names the field.
        }
    }

    /// <summary>Checks the fields of a request in parsed JSON, before they are converted to a message.</summary>
    public static void CheckJsonFields(IEnumerable<DocumentMember> fields)
    {
        var total = 0;
        foreach (var field in fields)
        {
            var entries = CountEntries(field.Value);
            if (entries > JsonFieldMax) throw TooMany($"'{DocumentPath.Shorten(field.Name)}'", JsonFieldMax);
            if ((total += entries + 1) > TotalMax) throw TooMany("The request", TotalMax);
        }

        static int CountEntries(DocumentNode value) =>
            value.Items.Sum(static item => 1 + CountEntries(item)) + value.Members.Sum(static member => 1 + CountEntries(member.Value));
    }

    public static RpcException BatchTooLarge() => TooMany("The batch", BatchMax);

    // Returns the total, including this message's entries. No request type contains itself, so the recursion is shallow.
    private static long Count(ReadOnlySequence<byte> message, MessageDescriptor type, long total)
    {
        var reader = new SequenceReader<byte>(message);
        var limitedEntries = 0;
        while (!reader.End)
        {
            var tag = (uint)ReadVarint(ref reader);
            var (field, wireType) = (type.FindFieldByNumber(GetTagFieldNumber(tag)), GetTagWireType(tag));
            var content = ReadContent(ref reader, wireType);
            if (field is not null && LimitOf(field) is var (subject, limit) && ++limitedEntries > limit) throw TooMany(subject, limit);

            // A packed list of numbers has up to one entry for each byte. A known field with the wrong wire type is stored as unknown.
            if (field is null || wireType != WireTypeOf(field)) total += field is { IsRepeated: true } ? Math.Max(1, content.Length) : 1;
            else if (field is { FieldType: FieldType.Message, IsMap: false }) total = Count(content, field.MessageType, total + 1);
            else if (field.IsRepeated) total++;
            if (total > TotalMax) throw TooMany("The request", TotalMax);
        }

        return total;
    }

    // The lists whose entries are large objects. No message has two of them.
    private static (string Subject, int Limit)? LimitOf(FieldDescriptor field) => !field.IsRepeated ? null : field.FullName switch
    {
        "swim.v1.SubmitWorkflowsRequest.entries" or "swim.v1.EnqueueJobsRequest.jobs" => ("The batch", BatchMax),
        "swim.v1.WorkerHello.schedules" => ("The worker's list of schedules", DeclaredSchedules.CountMax),
        _ => null,
    };

    private static WireType WireTypeOf(FieldDescriptor field) => field.FieldType switch
    {
        FieldType.String or FieldType.Bytes or FieldType.Message => WireType.LengthDelimited,
        FieldType.Double or FieldType.Fixed64 or FieldType.SFixed64 => WireType.Fixed64,
        FieldType.Float or FieldType.Fixed32 or FieldType.SFixed32 => WireType.Fixed32,
        _ => WireType.Varint,
    };

    // Skips a field's value, and returns its bytes unless it is a varint.
    private static ReadOnlySequence<byte> ReadContent(ref SequenceReader<byte> reader, WireType wireType)
    {
        ulong length = wireType switch
        {
            WireType.Varint or WireType.LengthDelimited => ReadVarint(ref reader),
            WireType.Fixed64 => sizeof(long),
            WireType.Fixed32 => sizeof(int),
            _ => throw Malformed(),
        };
        if (wireType == WireType.Varint) return default;
        return length <= (ulong)reader.Remaining && reader.TryReadExact((int)length, out var content) ? content : throw Malformed();
    }

    // The protobuf library has no public reader for a sequence, and a copy of a large request is what the limits are meant to avoid.
    private static ulong ReadVarint(ref SequenceReader<byte> reader)
    {
        var value = 0UL;
        for (var shift = 0; shift < 64 && reader.TryRead(out var next); shift += 7)
        {
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80) return value;
        }

        throw Malformed();
    }

    private static RpcException Malformed() => ApiErrors.Invalid("The request is not a valid protobuf message.");

    private static RpcException TooMany(string subject, int limit) =>
        ApiErrors.Invalid($"{subject} has too many entries; the limit is {limit}. Split it.");
}
