using System.Buffers;
using MessagePack;

namespace Swim.Core.Primitives;

/// <summary>Lists, texts and bytes in MessagePack, read within limits. Reading throws what <see cref="Malformed.Covers"/> names.</summary>
internal static class Packed
{
    public delegate void Writing<in T>(ref MessagePackWriter writer, T item);

    public delegate T Reading<out T>(ref MessagePackReader reader);

    public static void WriteList<T>(this ref MessagePackWriter writer, IReadOnlyList<T> items, Writing<T> write)
    {
        writer.WriteArrayHeader(items.Count);
        foreach (var item in items) write(ref writer, item);
    }

    public static List<T> ReadList<T>(this ref MessagePackReader reader, Reading<T> read)
    {
        var items = new List<T>();
        for (var left = reader.ReadArrayHeader(); left > 0; left--) items.Add(read(ref reader));
        return items;
    }

    public static void WriteTexts(this ref MessagePackWriter writer, IReadOnlyList<string> texts) =>
        writer.WriteList(texts, static (ref to, text) => to.Write(text));

    public static List<string> ReadTexts(this ref MessagePackReader reader) => reader.ReadList(static (ref from) => from.ReadText());

    public static string ReadText(this ref MessagePackReader reader, int bytesMax = int.MaxValue)
    {
        var text = reader.ReadString();
        Malformed.Unless(text is not null && System.Text.Encoding.UTF8.GetByteCount(text) <= bytesMax, "a text is within its limit");
        return text;
    }

    public static byte[] ReadBinary(this ref MessagePackReader reader, int bytesMax = int.MaxValue)
    {
        var bytes = reader.ReadBytes();
        Malformed.Unless(bytes?.Length <= bytesMax, "bytes are within their limit");
        return bytes.Value.ToArray();
    }

    /// <summary>A number from 0 to <paramref name="most"/>. Sums of a few such do not overflow.</summary>
    public static long ReadCount(this ref MessagePackReader reader, long most = 1L << 50)
    {
        var count = reader.ReadInt64();
        Malformed.Unless(count >= 0 && count <= most, "a number is within its limits");
        return count;
    }

    public static void WritePair(this ref MessagePackWriter writer, (int, int) counts)
    {
        writer.WriteArrayHeader(2);
        writer.Write(counts.Item1);
        writer.Write(counts.Item2);
    }

    public static (int, int) ReadPair(this ref MessagePackReader reader)
    {
        reader.ExpectFields(2);
        return ((int)reader.ReadCount(int.MaxValue), (int)reader.ReadCount(int.MaxValue));
    }

    public static void WriteId(this ref MessagePackWriter writer, WorkflowId id)
    {
        writer.WriteArrayHeader(2);
        writer.Write(id.Place);
        writer.Write(id.Content);
    }

    public static WorkflowId ReadId(this ref MessagePackReader reader)
    {
        reader.ExpectFields(2);
        return new WorkflowId(reader.ReadUInt64(), reader.ReadUInt64());
    }

    public static int ReadIndex(this ref MessagePackReader reader) => (int)reader.ReadCount(int.MaxValue);

    public static void WriteOptional<T>(this ref MessagePackWriter writer, T? item, Writing<T> write)
        where T : class
    {
        if (item is null) writer.WriteNil();
        else write(ref writer, item);
    }

    public static T? ReadOptional<T>(this ref MessagePackReader reader, Reading<T> read)
        where T : class => reader.TryReadNil() ? null : read(ref reader);

    public static void ExpectFields(this ref MessagePackReader reader, int count) =>
        Malformed.Unless(reader.ReadArrayHeader() == count, "a list has its number of fields");

    /// <summary>Looks at the type of the message that follows: an envelope that could hold itself would nest without end.</summary>
    public static void ExpectOtherThan(this ref MessagePackReader reader, byte type)
    {
        var ahead = reader.CreatePeekReader();
        Malformed.Unless(ahead.ReadArrayHeader() > 0 && ahead.ReadByte() != type, "an envelope does not hold its like");
    }
}
