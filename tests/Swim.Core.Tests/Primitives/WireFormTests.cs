using MessagePack;
using Swim.Core.Primitives;
using Swim.Core.State;
using Xunit;

namespace Swim.Core.Tests.Primitives;

public sealed class WireFormTests
{
    private static readonly WireForm<Item> Form = new WireForm<Item>(
        1, static (ref to, item) => to.Write(item.First), static (ref from) => new(from.ReadInt32(), 0, 0))
        .Then(
            static item => item.Second != 0,
            static (ref to, item) => to.Write(item.Second),
            static (ref from, item) => item with { Second = from.ReadInt32() })
        .Then(
            static item => item.Third != 0,
            static (ref to, item) => to.Write(item.Third),
            static (ref from, item) => item with { Third = from.ReadInt32() });

    [Theory]
    [InlineData(0, 0, "[7]")]
    [InlineData(8, 0, "[7,8]")]
    [InlineData(0, 9, "[7,0,9]")]
    public void The_array_ends_with_the_last_field_that_has_a_value(int second, int third, string expected)
    {
        var item = new Item(7, second, third);

        var bytes = CellPayloads.Write((ref writer) => Form.Write(ref writer, item));

        Assert.Equal(expected, MessagePackSerializer.ConvertToJson(bytes));
        var reader = new MessagePackReader(bytes);
        Assert.Equal(item, Form.Read(ref reader));
    }

    private sealed record Item(int First, int Second, int Third);
}
