using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Kernel;

/// <summary>What nodes say to each other: every message comes back, and nothing a stranger sends throws or costs more than its size.</summary>
public sealed class PeerCodecTests
{
    private const int MutationsPerMessage = 2_000;

    public static TheoryData<string> Kinds => [.. PeerSamples.All().Select(static sample => sample.GetType().Name).Distinct()];

    [Fact]
    public void There_is_a_sample_of_every_message() => Assert.Equal(
        typeof(PeerMessage).Assembly.GetTypes().Where(static type => type.IsSubclassOf(typeof(PeerMessage))).Select(static type => type.Name).Order(),
        PeerSamples.All().Select(static sample => sample.GetType().Name).Distinct().Order());

    [Fact]
    public void There_is_a_sample_of_every_command_and_reply()
    {
        var carried = PeerSamples.All().Select(static sample => (object?)(sample as Forward)?.Command ?? (sample as ForwardAnswer)?.Reply);
        var all = typeof(Command).Assembly.GetTypes()
            .Where(static type => !type.IsAbstract && (type.IsSubclassOf(typeof(Command)) || type.IsSubclassOf(typeof(Reply))));
        Assert.Equal([], all.Except(carried.Select(static one => one?.GetType())));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_message_comes_back_with_the_same_bytes(string kind)
    {
        foreach (var bytes in BytesOf(kind))
        {
            Assert.True(PeerCodec.TryDecode(bytes, out var read));
            Assert.Equal(kind, read!.GetType().Name);
            Assert.Equal(bytes, PeerCodec.Encode(read));
        }
    }

    [Fact]
    public void A_wait_of_less_than_a_millisecond_is_none()
    {
        var outcome = new AttemptOutcome(
            AttemptOutcomeKind.Failed, default, new TaskFailure("HTTP_STATUS", "429", true, TimeSpan.FromTicks(1)), 10, 20);
        Assert.True(
            PeerCodec.TryDecode(PeerCodec.Encode(new AttemptEnded(default(AttemptId) with { Attempt = 1 }, outcome)), out var read));
        Assert.Equal(TimeSpan.Zero, ((AttemptEnded)read!).Outcome.Failure.RetryAfter);
    }

    [Fact]
    public void A_failure_without_a_code_is_shown_by_the_same_bytes_as_before()
    {
        var view = PeerSamples.View();
        view = view with { Tasks = [view.Tasks[0] with { Failure = new TaskFailure("", "why", true) }] };
        Assert.True(PeerCodec.TryDecode(PeerCodec.Encode(new ForwardAnswer(9, new Shown(view))), out var read));
        var shown = ((Shown)((ForwardAnswer)read!).Reply).View;
        Assert.Equal(new TaskFailure("", "", true), shown.Tasks[0].Failure);
        Assert.Equal(view.Fingerprint(), shown.Fingerprint());
    }

    [Fact]
    public void Past_attempts_are_sent_but_do_not_change_the_fingerprint()
    {
        var (plain, full) = (PeerSamples.View(), PeerSamples.ViewWithAttempts());
        Assert.Equal(plain.Fingerprint(), full.Fingerprint());
        Assert.True(PeerCodec.TryDecode(PeerCodec.Encode(new ForwardAnswer(9, new Shown(full))), out var read));
        var attempt = Assert.Single(((Shown)((ForwardAnswer)read!).Reply).View.Tasks[0].Attempts);
        Assert.Equal((3, 2, "CODE"), (attempt.Generation, attempt.Attempt, attempt.Failure.Code));
        Assert.Equal(full.Tasks[0].Attempts[0].Written.Encode(), attempt.Written.Encode());
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_message_cut_short_or_with_more_behind_it_is_refused(string kind)
    {
        foreach (var bytes in BytesOf(kind))
        {
            for (var length = 0; length < bytes.Length; length++) Assert.False(PeerCodec.TryDecode(bytes.AsMemory(0, length), out _));
            Assert.False(PeerCodec.TryDecode((byte[])[.. bytes, 0], out _));
        }
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Speed", "Long")]
    public void Changed_bytes_never_throw_and_cost_no_more_than_a_multiple_of_their_size(string kind)
    {
        var prng = new Prng(StableHash.Of(kind));
        foreach (var bytes in BytesOf(kind))
        {
            for (var round = 0; round < MutationsPerMessage; round++) DecodeWithin(Changed(bytes, prng));
        }
    }

    [Fact]
    public void Random_bytes_never_throw_and_cost_no_more_than_a_multiple_of_their_size()
    {
        var prng = new Prng(7);
        for (var round = 0; round < 20_000; round++)
        {
            var bytes = new byte[prng.Next(200)];
            for (var i = 0; i < bytes.Length; i++) bytes[i] = (byte)prng.Next(256);
            DecodeWithin(bytes);
        }
    }

    [Theory]
    [InlineData("92 01 DD FF FF FF FF")]
    [InlineData("96 11 01 00 92 DD 7F FF FF FF 90 C0 C4 00")]
    [InlineData("96 11 01 00 92 90 90 C0 C6 7F FF FF F8")]
    [InlineData("96 14 01 00 01 00 C6 7F FF FF FF")]
    [InlineData("96 11 01 00 92 90 90 C0 C6 FF FF FF FF")]
    [InlineData("96 14 01 00 01 00 C6 FF FF FF FF")]
    [InlineData("93 0E 00 DD 7F FF FF FF")]
    [InlineData("98 0B C6 FF FF FF FF")]
    public void A_count_that_the_bytes_cannot_hold_is_refused_before_anything_is_made(string hex)
    {
        var bytes = Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));
        DecodeWithin(bytes);
        Assert.False(PeerCodec.TryDecode(bytes, out _));
    }

    [Fact]
    public void What_is_no_part_of_a_batch_is_refused_and_so_is_a_batch_of_one_or_in_a_batch()
    {
        var ack = new PushAck(17, 5, 12);
        PeerBatch[] refused = [new([ack, new RepairNudge(17, true)]), new([ack]), new([ack, new PeerBatch([ack, ack])]), new([.. Enumerable.Repeat(ack, PeerBatch.CountMax + 1)])];
        Assert.All(refused, static batch => Assert.False(PeerCodec.TryDecode(PeerCodec.Encode(batch), out _)));
    }

    // An exception and its trace cost some KiB, whatever the frame. The first of its kind in a process costs more, so a second try counts.
    private static void DecodeWithin(byte[] bytes)
    {
        var allowed = 32_768 + (64 * bytes.Length);
        var allocated = AllocatedBy(bytes) is var first && first > allowed ? AllocatedBy(bytes) : first;
        Assert.True(allocated <= allowed, $"{allocated} bytes for {Convert.ToHexString(bytes)}");
    }

    private static long AllocatedBy(byte[] bytes)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        PeerCodec.TryDecode(bytes, out _);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static byte[] Changed(byte[] bytes, Prng prng)
    {
        var changed = bytes.ToArray();
        for (var changes = 1 + prng.Next(4); changes > 0; changes--)
        {
            var at = prng.Next(changed.Length);
            changed[at] = prng.Next(3) switch
            {
                0 => (byte)(changed[at] ^ (1 << prng.Next(8))),
                1 => (byte)prng.Next(256),
                _ => (byte)(0xC0 + prng.Next(32)),
            };
        }

        return changed;
    }

    private static IEnumerable<byte[]> BytesOf(string kind) => PeerSamples.All().Where(sample => sample.GetType().Name == kind)
        .Select(static sample => PeerCodec.Encode(sample));
}
