using System.Buffers;
using MessagePack;
using Swim.Core.Membership;
using Xunit;

namespace Swim.Core.Tests.Membership;

public sealed class RecordCodecTests
{
    private static readonly MemberMeta Meta = new("n1", "10.0.0.1", 7400, 7401, 7402, "z", 16) { Capabilities = "gpu shell" };

    [Fact]
    public void Metadata_comes_back_as_it_was()
    {
        Assert.True(RecordCodec.TryDecodeMeta(RecordCodec.EncodeMeta(Meta), out var read));
        Assert.Equal(Meta, read);
        Assert.True(read.Has("shell") && read.Has("gpu") && !read.Has("she"));
    }

    [Theory]
    [InlineData(7, true)]
    [InlineData(8, true)]
    [InlineData(10, true)]
    [InlineData(11, true)]
    [InlineData(12, true)]
    [InlineData(13, true)]
    [InlineData(14, true)]
    [InlineData(15, true)]
    [InlineData(16, true)]
    [InlineData(17, true)]
    [InlineData(18, true)]
    [InlineData(20, true)]
    [InlineData(21, true)]
    [InlineData(22, true)]
    [InlineData(6, false)]
    public void Metadata_of_another_version_is_read_as_far_as_it_is_known(int fields, bool readable)
    {
        Assert.Equal(readable, RecordCodec.TryDecodeMeta(Written(fields), out var read));
        if (readable) Assert.Equal((fields >= 8 ? "gpu" : "", fields >= 9, fields >= 11 ? 7UL : 0, fields >= 12 ? "a=1,b=" : "", fields >= 13 ? 3 : 1), (read.Capabilities, read.IsDraining, read.StateSince, read.Tags, read.Weight));
        if (readable) Assert.Equal(
            (fields >= 14 ? new PacketVersions(2, 3) : new PacketVersions(1, 1), fields >= 15 ? 4 : 0), (read.Versions, read.Level));
        if (readable) Assert.Equal((fields >= 16 ? 25 : 0, fields >= 17), (read.CentreShare, read.IsEphemeral));
        if (readable) Assert.Equal((fields >= 18, fields >= 20), (read.HoldsLevel, read.IsStarting));
        if (readable) Assert.Equal(fields >= 21 ? 5 : 0, read.GracefulStops);
    }

    [Theory]
    [InlineData(16)]
    [InlineData(17)]
    [InlineData(18)]
    [InlineData(19)]
    [InlineData(20)]
    [InlineData(21)]
    public void Trailing_flags_are_encoded_only_if_they_are_set(int fields)
    {
        Assert.True(RecordCodec.TryDecodeMeta(Written(fields), out var read));
        Assert.Equal(Written(fields), RecordCodec.EncodeMeta(read));
    }

    [Fact]
    public void What_a_later_program_says_besides_is_told_on_as_it_was()
    {
        Assert.True(RecordCodec.TryDecodeMeta(Written(22), out var read));
        Assert.Equal(Written(22), RecordCodec.EncodeMeta(read));
        Assert.True(RecordCodec.TryDecodeMeta(Written(22), out var again));
        Assert.Equal(read, again);
        Assert.NotEqual(read, read with { Unknown = default });
    }

    [Theory]
    [InlineData("C0", true)]
    [InlineData("92 01 81 02 90", true)]
    [InlineData("91", false)]
    [InlineData("DD FF FF FF FF", false)]
    [InlineData("DF 80 00 00 00", false)]
    [InlineData("91 DF 40 00 00 00", false)]
    [InlineData("C6 FF FF FF FF", false)]
    public void A_later_field_is_whole_or_the_metadata_is_refused(string field, bool readable)
    {
        byte[] bytes = [.. Written(22)[..^5], .. Convert.FromHexString(field.Replace(" ", "", StringComparison.Ordinal))];
        Assert.Equal(readable, RecordCodec.TryDecodeMeta(bytes, out _));
    }

    [Theory]
    [InlineData(1, 1, 8)]
    [InlineData(1, 2, 14)]
    [InlineData(2, 2, 14)]
    public void Which_versions_a_node_speaks_is_said_only_where_it_is_not_the_first_alone(byte oldest, byte newest, int fields)
    {
        var bytes = RecordCodec.EncodeMeta(Meta with { Versions = new PacketVersions(oldest, newest) });
        Assert.True(RecordCodec.TryDecodeMeta(bytes, out var read));
        Assert.Equal((new PacketVersions(oldest, newest), fields), (read.Versions, new MessagePackReader(bytes).ReadArrayHeader()));
    }

    [Theory]
    [InlineData(0, 8)]
    [InlineData(1, 15)]
    public void Which_language_level_a_node_understands_is_said_only_above_that_of_the_first_release(int level, int fields)
    {
        var bytes = RecordCodec.EncodeMeta(Meta with { Level = level });
        Assert.True(RecordCodec.TryDecodeMeta(bytes, out var read));
        Assert.Equal((level, fields), (read.Level, new MessagePackReader(bytes).ReadArrayHeader()));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 1)]
    [InlineData(3, 2)]
    public void Versions_that_are_no_range_are_refused(byte oldest, byte newest) =>
        Assert.False(RecordCodec.TryDecodeMeta(RecordCodec.EncodeMeta(Meta with { Versions = new PacketVersions(oldest, newest) }), out _));

    [Theory]
    [InlineData(false, 8)]
    [InlineData(true, 9)]
    public void That_a_node_drains_is_said_only_where_it_is_so(bool isDraining, int fields)
    {
        var bytes = RecordCodec.EncodeMeta(Meta with { IsDraining = isDraining });
        Assert.True(RecordCodec.TryDecodeMeta(bytes, out var read));
        Assert.Equal((isDraining, fields), (read.IsDraining, new MessagePackReader(bytes).ReadArrayHeader()));
    }

    [Theory]
    [InlineData(0, 8)]
    [InlineData(3, 11)]
    public void That_a_node_began_anew_is_said_only_where_it_is_so(ulong since, int fields)
    {
        var bytes = RecordCodec.EncodeMeta(Meta with { StateSince = since });
        Assert.True(RecordCodec.TryDecodeMeta(bytes, out var read));
        Assert.Equal((since, fields), (read.StateSince, new MessagePackReader(bytes).ReadArrayHeader()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void That_a_node_leaves_is_said_whether_it_drains_or_not(bool isDraining)
    {
        Assert.True(RecordCodec.TryDecodeMeta(RecordCodec.EncodeMeta(Meta with { IsDraining = isDraining, IsLeaving = true }), out var read));
        Assert.Equal((isDraining, true), (read.IsDraining, read.IsLeaving));
    }

    [Fact]
    public void Capabilities_that_are_too_long_are_refused() =>
        Assert.Contains((Meta with { Capabilities = new string('c', 256) }).Validate(), static fault => fault.Contains("Capabilities", StringComparison.Ordinal));

    [Theory]
    [InlineData("a=1,b=x=y", true)]
    [InlineData("b=1,a=1", false)]
    [InlineData("a=1, b=1", false)]
    [InlineData("a=1,a=2", false)]
    [InlineData("a", false)]
    public void Tags_are_taken_in_their_one_form_only(string tags, bool isGood) =>
        Assert.Equal(isGood, RecordCodec.TryDecodeMeta(RecordCodec.EncodeMeta(Meta with { Tags = tags }), out _));

    [Theory]
    [InlineData(0, false)]
    [InlineData(16, true)]
    [InlineData(17, false)]
    public void A_weight_out_of_its_bounds_is_refused(int weight, bool isGood) =>
        Assert.Equal(isGood, RecordCodec.TryDecodeMeta(RecordCodec.EncodeMeta(Meta with { Weight = weight }), out _));

    [Fact]
    public void Metadata_with_tags_is_bounded_as_a_whole_and_may_drain_and_leave_within_that()
    {
        var fitting = Enumerable.Range(0, 512).Select(static more => Meta with { Tags = "a=" + new string('v', more) }).Last(static meta => meta.BytesAtMost <= MemberMeta.BytesMax);
        Assert.True(fitting.Tags.Length > MemberMeta.StringBytesMax);
        Assert.True(RecordCodec.TryDecodeMeta(RecordCodec.EncodeMeta(fitting with { IsDraining = true, IsLeaving = true, StateSince = ulong.MaxValue }), out var read));
        Assert.Equal(fitting.Tags, read.Tags);
        Assert.Contains((fitting with { Tags = fitting.Tags + new string('v', 20) }).Validate(), static fault => fault.Contains("512", StringComparison.Ordinal));
    }

    private static byte[] Written(int fields)
    {
        object[] values =
        [
            "n1", "10.0.0.1", 7400, 7401, 7402, "z", 16, "gpu", true, true, 7, "a=1,b=", 3, 0x0203, 4, 25, true, true,
            new LinkReport { IsCutOff = true }, true, 5, "news",
        ];
        var buffer = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(buffer);
        writer.WriteArrayHeader(fields);
        foreach (var value in values.Take(fields))
        {
            if (value is int number) writer.Write(number);
            else if (value is bool flag) writer.Write(flag);
            else if (value is LinkReport links) links.Write(ref writer);
            else writer.Write((string)value);
        }

        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }
}
