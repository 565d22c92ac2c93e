using System.Buffers;
using MessagePack;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Kernel;

/// <summary>A later release may add fields at the end of a message, or of a structure in one. This one reads what it knows.</summary>
public sealed class LaterMessageFieldsTests
{
    // [1, "a", {2: [3]}]
    private static readonly byte[] Unknown = [0x93, 0x01, 0xA1, 0x61, 0x81, 0x02, 0x91, 0x03];

    [Fact]
    public void Every_type_of_message_is_read_with_more_fields()
    {
        var longest = LongestOfEachType(PeerSamples.All());
        Assert.Equal(Enum.GetValues<MessageType>().Length, longest.Count);
        Assert.All(longest, static message => AssertSkips(message));
    }

    [Fact]
    public void Every_type_of_command_is_read_with_more_fields()
    {
        var get = new GetCommand("default", default, default) { OmitsOutputs = true };
        Forward[] withAllFields = [new(1, get), new(1, get with { AcceptsDelta = true })];
        var masked = new Forward(1, new InputCommand("default", default, "t", 2) { MaskedTask = "t" });
        var longest = LongestOfEachType(PeerSamples.All().OfType<Forward>().Concat([.. withAllFields, masked]), 2);
        Assert.Equal(Enum.GetValues<CommandType>().Length, longest.Count);
        Assert.All(longest, static message => AssertSkips(message, 2));
    }

    [Fact]
    public void Every_type_of_reply_is_read_with_more_fields()
    {
        Reply[] views =
        [
            new Shown(PeerSamples.View()) { IsDelta = true, Page = (0, 1) },
            new Shown(PeerSamples.View() with { Facts = new RunFacts([], true, null) }),
            new ScheduleShown(null, AckLevel.K) { Definition = "{}"u8.ToArray(), Input = "1"u8.ToArray(), Sensitive = "pin" },
        ];
        var answers = PeerSamples.All().OfType<ForwardAnswer>().Concat(views.Select(static one => new ForwardAnswer(1, one)));
        var longest = LongestOfEachType(answers, 2);
        Assert.Equal(Enum.GetValues<ReplyType>().Length, longest.Count);
        Assert.All(longest, static message => AssertSkips(message, 2));
    }

    [Fact]
    public void Structures_inside_a_message_are_read_with_more_fields()
    {
        var ask = First<PermitAsks>(static asks => asks.Asks[0].IsAdaptive).Asks[0];
        AssertSkips(new PermitAsks(5, [ask with { MaskedKey = "a:b/***" }]), 2, 0);
        AssertSkips(First<PermitAnswers>(), 1, 0);
        AssertSkips(First<MajorityAsk>(), 2, 0);
        AssertSkips(First<MajorityVotes>(), 2, 0);
        var group = First<WorkerCatalog>(static catalog => catalog.Groups is [{ Limits.Count: > 0 }]).Groups[0];
        AssertSkips(new WorkerCatalog(1, 2, [group with { Marks = [new("a:b", "pin")] }]), 3, 0);
        AssertSkips(First<AttemptsHeld>(), 2, 1, 1);
        AssertSkips(First<AttemptNotes>(), 2, 2, 0);
        AssertSkips(First<AttemptEnded>(static end => end.Outcome.Failure.IsSnooze), 2);
        AssertSkips(First<Forward>(static one => one.Command.By is not null), 2, 4);
        AssertSkips(First<Forward>(static one => one.Command is ScheduleCommand), 2, 6);
        AssertSkips(First<ForwardAnswer>(static one => one.Reply is HistoryShown { WithSignals: true }), 2, 1, 0);
        AssertSkips(First<ForwardAnswer>(static one => one.Reply is LogsShown { Task.DroppedAttempts: > 0 }), 2, 1);
    }

    private static T First<T>(Func<T, bool>? holds = null) => PeerSamples.All().OfType<T>().First(holds ?? (static _ => true));

    // Only behind all optional fields does an unknown one begin.
    private static List<PeerMessage> LongestOfEachType(IEnumerable<PeerMessage> samples, params int[] path) =>
    [
        .. samples.GroupBy(sample => HeadOf(sample, path).Type).Select(type => type.MaxBy(sample => HeadOf(sample, path).Fields)!),
    ];

    private static (int Fields, byte Type) HeadOf(PeerMessage message, int[] path)
    {
        var reader = ReaderAt(PeerCodec.Encode(message), path);
        return (reader.ReadArrayHeader(), reader.ReadByte());
    }

    // The path has the index of a field for each list on the way to the one that grows.
    private static void AssertSkips(PeerMessage message, params int[] path)
    {
        var bytes = PeerCodec.Encode(message);
        var reader = ReaderAt(bytes, path);
        var start = (int)reader.Consumed;
        var count = reader.ReadArrayHeader();
        var first = (int)reader.Consumed;
        for (var field = 0; field < count; field++) reader.Skip();
        var end = (int)reader.Consumed;
        byte[] longer = [.. bytes[..start], .. HeaderOf(count + 2), .. bytes[first..end], .. Unknown, 0xC0, .. bytes[end..]];

        Assert.True(PeerCodec.TryDecode(longer, out var read), $"{message} is refused");
        Assert.Equal(bytes, PeerCodec.Encode(read!));
    }

    private static MessagePackReader ReaderAt(byte[] bytes, int[] path)
    {
        var reader = new MessagePackReader(bytes);
        foreach (var index in path)
        {
            reader.ReadArrayHeader();
            for (var field = 0; field < index; field++) reader.Skip();
        }

        return reader;
    }

    private static byte[] HeaderOf(int count)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(buffer);
        writer.WriteArrayHeader(count);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }
}
