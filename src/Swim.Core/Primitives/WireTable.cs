using System.Globalization;
using MessagePack;

namespace Swim.Core.Primitives;

/// <summary>
/// Serializes a family of message types, each as a MessagePack array <c>[type, fields…]</c>. It maps each type code to a <c>WireForm</c>. A
/// value is written by the first registered form that applies to it.
/// </summary>
internal sealed class WireTable<TType, TBase>
    where TType : struct, Enum
{
    private readonly List<Row> _rows = [];
    private readonly Row?[] _byType = new Row?[byte.MaxValue + 1];

    public void Add<T>(TType type, WireForm<T> form)
        where T : TBase
    {
        var number = Convert.ToByte(type, CultureInfo.InvariantCulture);
        Invariant.Holds(_byType[number] is null, "a type has one form");
        _rows.Add(_byType[number] = new Row<T>(type, number, form));
    }

    /// <summary>Writes the value in the form that a node with the given language level can read.</summary>
    public void Write(ref MessagePackWriter writer, TBase value, int level)
    {
        foreach (var row in _rows)
        {
            if (row.TryWrite(ref writer, value, level)) return;
        }

        Invariant.Holds(false, $"every message has bytes, {value!.GetType().Name} has none");
    }

    /// <summary>
    /// Reads a message of any type, or only of the types that <paramref name="isAllowed"/> accepts. An envelope uses that filter, because
    /// envelopes could otherwise nest without limit.
    /// </summary>
    public TBase Read(ref MessagePackReader reader, Func<TType, bool>? isAllowed = null)
    {
        var count = reader.ReadArrayHeader();
        var row = _byType[reader.ReadByte()];
        Malformed.Unless(row is not null && isAllowed?.Invoke(row.Type) != false, "this version knows the message, and it may stand here");
        return row.Read(ref reader, count - 1);
    }

    private abstract class Row(TType type)
    {
        public TType Type => type;

        public abstract bool TryWrite(ref MessagePackWriter writer, TBase value, int level);

        public abstract TBase Read(ref MessagePackReader reader, int count);
    }

    private sealed class Row<T>(TType type, byte number, WireForm<T> form) : Row(type)
        where T : TBase
    {
        public override bool TryWrite(ref MessagePackWriter writer, TBase value, int level)
        {
            if (value is not T own || !form.Fits(own, level)) return false;
            form.Write(ref writer, number, own, level);
            return true;
        }

        public override TBase Read(ref MessagePackReader reader, int count) => form.Read(ref reader, count);
    }
}
