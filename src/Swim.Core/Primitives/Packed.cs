using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using MessagePack;

namespace Swim.Core.Primitives;

/// <summary>
/// Extension methods that read and write common MessagePack structures, such as lists, strings and IDs. The read methods enforce limits,
/// because their input is untrusted. For malformed input, they throw the exceptions that <see cref="Malformed.IsParseError"/> recognizes.
/// </summary>
internal static class Packed
{
    /// <summary>The default limit of a count. It is far higher than any real count, and low enough that sums don't overflow.</summary>
    public const long CountMax = 1L << 50;

    public delegate void Writing<in T>(ref MessagePackWriter writer, T item);

    public delegate T Reading<out T>(ref MessagePackReader reader);

    public static void WriteList<T>(this ref MessagePackWriter writer, IReadOnlyList<T> items, Writing<T> write)
    {
        writer.WriteArrayHeader(items.Count);
        foreach (var item in items) write(ref writer, item);
    }

    public static List<T> ReadList<T>(this ref MessagePackReader reader, Reading<T> read, int max = int.MaxValue)
    {
        var items = new List<T>();
        var remaining = reader.ReadArrayHeader();
        Malformed.ThrowUnless(remaining <= max, "a list is within its limit");
        for (; remaining > 0; remaining--) items.Add(read(ref reader));
        return items;
    }

    /// <summary>Writes items that have two fields each as one flat array.</summary>
    public static void WritePairs<T>(this ref MessagePackWriter writer, IReadOnlyList<T> items, Writing<T> write)
    {
        writer.WriteArrayHeader(2 * items.Count);
        foreach (var item in items) write(ref writer, item);
    }

    public static List<T> ReadPairs<T>(this ref MessagePackReader reader, Reading<T> read)
    {
        var items = new List<T>();
        var remaining = reader.ReadArrayHeader();
        Malformed.ThrowUnless(remaining % 2 == 0, "a list has pairs");
        for (; remaining > 0; remaining -= 2) items.Add(read(ref reader));
        return items;
    }

    /// <summary>Reads a structure with the given number of fields, and skips any fields that a later version has added.</summary>
    public static T ReadFields<T>(this ref MessagePackReader reader, int fields, Reading<T> read)
    {
        var extraFields = reader.ReadArrayHeader() - fields;
        Malformed.ThrowUnless(extraFields >= 0, "a list has its fields");
        var value = read(ref reader);
        for (; extraFields > 0; extraFields--) Malformed.Skip(ref reader);
        return value;
    }

    public static void WriteTexts(this ref MessagePackWriter writer, IReadOnlyList<string> texts) =>
        writer.WriteList(texts, static (ref to, text) => to.Write(text));

    public static List<string> ReadTexts(this ref MessagePackReader reader) => reader.ReadList(static (ref from) => from.ReadText());

    public static string ReadText(this ref MessagePackReader reader, int bytesMax = int.MaxValue)
    {
        var text = reader.ReadString();
        Malformed.ThrowUnless(text is not null, "a text is there");
        Malformed.ThrowUnless(bytesMax == int.MaxValue || Encoding.UTF8.GetByteCount(text) <= bytesMax, "a text is within its limit");
        return text;
    }

    public static byte[] ReadBinary(this ref MessagePackReader reader, int bytesMax = int.MaxValue)
    {
        var bytes = reader.ReadBytes();
        Malformed.ThrowUnless(bytes?.Length <= bytesMax, "bytes are within their limit");
        return bytes.Value.ToArray();
    }

    /// <summary>Reads a number from 0 to <paramref name="max"/>. Adding a few such numbers can't overflow.</summary>
    public static long ReadCount(this ref MessagePackReader reader, long max = CountMax)
    {
        var count = reader.ReadInt64();
        Malformed.ThrowUnless(count >= 0 && count <= max, "a number is within its limits");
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
        writer.WriteIdFields(id);
    }

    /// <summary>Writes a workflow ID as two fields of the enclosing array.</summary>
    public static void WriteIdFields(this ref MessagePackWriter writer, WorkflowId id)
    {
        writer.Write(id.Place);
        writer.Write(id.Content);
    }

    public static WorkflowId ReadId(this ref MessagePackReader reader)
    {
        reader.ExpectFields(2);
        return reader.ReadIdFields();
    }

    public static WorkflowId ReadIdFields(this ref MessagePackReader reader) => new(reader.ReadUInt64(), reader.ReadUInt64());

    /// <summary>Converts a zero ID to null, for a field in which zero means none.</summary>
    public static WorkflowId? OrNull(this WorkflowId id) => id == default ? null : id;

    public static NodeId ReadNode(this ref MessagePackReader reader) => new(reader.ReadUInt64());

    /// <summary>
    /// Reads a value of an enum that is backed by a byte, and rejects it unless it is in the range that this version knows.
    /// </summary>
    public static T ReadOneOf<T>(this ref MessagePackReader reader, T min, T max)
        where T : struct, Enum
    {
        var value = Unsafe.BitCast<byte, T>(reader.ReadByte());
        var order = Comparer<T>.Default;
        Malformed.ThrowUnless(order.Compare(value, min) >= 0 && order.Compare(value, max) <= 0, "a value is known");
        return value;
    }

    public static BucketSet ReadBuckets(this ref MessagePackReader reader)
    {
        Malformed.ThrowUnless(BucketSet.TryRead(reader.ReadBinary(BucketSet.Size), out var set), "a set of buckets is whole");
        return set;
    }

    /// <summary>Reads a nonnegative 32-bit integer.</summary>
    public static int ReadIndex(this ref MessagePackReader reader) => (int)reader.ReadCount(int.MaxValue);

    public static void WriteOptional<T>(this ref MessagePackWriter writer, T? item, Writing<T> write)
        where T : class
    {
        if (item is null) writer.WriteNil();
        else write(ref writer, item);
    }

    public static T? ReadOptional<T>(this ref MessagePackReader reader, Reading<T> read)
        where T : class => reader.TryReadNil() ? null : read(ref reader);

    /// <summary>Reads an array header that must have exactly this length. Use it only for a structure that can never gain fields.</summary>
    public static void ExpectFields(this ref MessagePackReader reader, int count) =>
        Malformed.ThrowUnless(reader.ReadArrayHeader() == count, "a list has its number of fields");
}
