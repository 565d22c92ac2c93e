using MessagePack;

namespace Swim.Core.Primitives;

/// <summary>
/// The bytes of a message, or of a structure in one: a list of fields. It may end with optional fields, and a reader passes over those that
/// it does not know. So a new field is one call of <c>Then</c>. Reading throws what <see cref="Malformed.Covers"/> names.
/// </summary>
/// <param name="fields">How many fields are always there.</param>
/// <param name="write">Writes those, for a reader of that language level.</param>
/// <param name="read">Reads them.</param>
internal sealed class WireForm<T>(int fields, WireForm<T>.Writing write, Packed.Reading<T> read)
{
    private readonly List<(int Level, Func<T, bool> Has, Writing Write, Adding Read)> _optional = [];
    private (int Level, Func<T, bool> Holds)? _condition;

    /// <summary>A form whose first fields are the same for every reader.</summary>
    public WireForm(int fields, Packed.Writing<T> write, Packed.Reading<T> read)
        : this(fields, (ref to, value, _) => write(ref to, value), read)
    {
    }

    public delegate void Writing(ref MessagePackWriter writer, T value, int level);

    public delegate T Adding(ref MessagePackReader reader, T value);

    /// <summary>
    /// Adds an optional field. The list ends with the last field that the value <paramref name="has"/> and whose language
    /// <paramref name="level"/> the reader understands. A field that must never be left out has level 0, and its sender has to
    /// choose a reader that knows it.
    /// </summary>
    public WireForm<T> Then(int level, Func<T, bool> has, Writing write, Adding read)
    {
        _optional.Add((level, has, write, read));
        return this;
    }

    /// <summary>Adds an optional field that is the same for every reader.</summary>
    public WireForm<T> Then(int level, Func<T, bool> has, Packed.Writing<T> write, Adding read) =>
        Then(level, has, (ref to, value, _) => write(ref to, value), read);

    /// <summary>For a class that has several forms: this one is taken for such values, and for readers from that level on.</summary>
    public WireForm<T> OnlyIf(int level, Func<T, bool> holds)
    {
        _condition = (level, holds);
        return this;
    }

    public bool Fits(T value, int level) => _condition is not { } only || (level >= only.Level && only.Holds(value));

    /// <summary>Writes a structure for a reader of that language level; nil for none.</summary>
    public void Write(ref MessagePackWriter writer, T? value, int level)
    {
        if (value is null) writer.WriteNil();
        else Write(ref writer, null, value, level);
    }

    /// <summary>Writes a list of structures.</summary>
    public void WriteList(ref MessagePackWriter writer, IReadOnlyList<T> values, int level)
    {
        writer.WriteArrayHeader(values.Count);
        foreach (var value in values) Write(ref writer, value, level);
    }

    /// <summary>Writes the list; that of a message begins with its type.</summary>
    public void Write(ref MessagePackWriter writer, byte? type, T value, int level)
    {
        var more = _optional.Count;
        while (more > 0 && (level < _optional[more - 1].Level || !_optional[more - 1].Has(value))) more--;
        writer.WriteArrayHeader((type is null ? 0 : 1) + fields + more);
        if (type is not null) writer.Write(type.Value);
        write(ref writer, value, level);
        for (var at = 0; at < more; at++) _optional[at].Write(ref writer, value, level);
    }

    /// <summary>Reads a structure.</summary>
    public T Read(ref MessagePackReader reader) => Read(ref reader, reader.ReadArrayHeader());

    /// <summary>Reads the <paramref name="count"/> fields that are left of a list.</summary>
    public T Read(ref MessagePackReader reader, int count)
    {
        Malformed.Unless(count >= fields, "a list has its fields");
        var value = read(ref reader);
        for (var at = 0; at < count - fields; at++)
        {
            if (at < _optional.Count) value = _optional[at].Read(ref reader, value);
            else Malformed.Skip(ref reader);
        }

        return value;
    }
}
