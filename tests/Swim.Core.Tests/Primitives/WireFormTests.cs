using System.Buffers;
using MessagePack;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Primitives;

/// <summary>A field reaches only readers of its level, however deep it lies in a message.</summary>
public sealed class WireFormTests
{
    private static readonly WireForm<Item> ItemForm = new WireForm<Item>(
        1, static (ref to, item) => to.Write(item.Old), static (ref from) => new(from.ReadInt32(), 0))
        .Then(
            3,
            static item => item.New != 0,
            static (ref to, item) => to.Write(item.New),
            static (ref from, item) => item with { New = from.ReadInt32() });

    private static readonly WireForm<List<Item>> MessageForm = new WireForm<List<Item>>(0, static (ref _, _) => { }, static (ref _) => [])
        .Then(
            2,
            static items => items.Count > 0,
            static (ref to, items, level) => ItemForm.WriteList(ref to, items, level),
            static (ref from, _) => from.ReadList(ItemForm.Read));

    [Theory]
    [InlineData(1, "[]")]
    [InlineData(2, "[[[7]]]")]
    [InlineData(3, "[[[7,8]]]")]
    public void The_level_of_the_reader_holds_inside_an_optional_list(int level, string expected)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(bytes);
        MessageForm.Write(ref writer, [new Item(7, 8)], level);
        writer.Flush();

        Assert.Equal(expected, MessagePackSerializer.ConvertToJson(bytes.WrittenMemory));
    }

    private sealed record Item(int Old, int New);
}
