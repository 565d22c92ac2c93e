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
    private readonly Row?[] _rowByTypeCode = new Row?[byte.MaxValue + 1];

    public void Add<T>(TType type, WireForm<T> form)
        where T : TBase
    {
        var typeCode = Convert.ToByte(type, CultureInfo.InvariantCulture);
        Invariant.Holds(_rowByTypeCode[typeCode] is null, "a type has one form");
        _rows.Add(_rowByTypeCode[typeCode] = new Row<T>(type, typeCode, form));
    }

    public void Write(ref MessagePackWriter writer, TBase value)
    {
        var valueType = value!.GetType();
        foreach (var row in _rows)
        {
            if (row.MayApplyTo(valueType) && row.TryWrite(ref writer, value)) return;
        }

        Invariant.Holds(false, $"every message has bytes, {valueType.Name} has none");
    }

    /// <summary>
    /// Reads a message of any type, or only of the types that <paramref name="isAllowed"/> accepts. An envelope uses that filter, because
    /// envelopes could otherwise nest without limit.
    /// </summary>
    public TBase Read(ref MessagePackReader reader, Func<TType, bool>? isAllowed = null)
    {
        var count = reader.ReadArrayHeader();
        var row = _rowByTypeCode[reader.ReadByte()];
        Malformed.ThrowUnless(
            row is not null && isAllowed?.Invoke(row.Type) != false, "this version knows the message, and it may stand here");
        return row.Read(ref reader, count - 1);
    }

    private abstract class Row(TType type, Type? sealedType)
    {
        public TType Type => type;

        // This rules out nearly all rows, and costs much less than the generic cast in `TryWrite`.
        public bool MayApplyTo(Type valueType) => sealedType is null || ReferenceEquals(sealedType, valueType);

        public abstract bool TryWrite(ref MessagePackWriter writer, TBase value);

        public abstract TBase Read(ref MessagePackReader reader, int count);
    }

    private sealed class Row<T>(TType type, byte typeCode, WireForm<T> form) : Row(type, typeof(T).IsSealed ? typeof(T) : null)
        where T : TBase
    {
        public override bool TryWrite(ref MessagePackWriter writer, TBase value)
        {
            if (value is not T typedValue || !form.AppliesTo(typedValue)) return false;
            form.Write(ref writer, typeCode, typedValue);
            return true;
        }

        public override TBase Read(ref MessagePackReader reader, int count) => form.Read(ref reader, count);
    }
}
