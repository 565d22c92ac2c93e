using MessagePack;

namespace Swim.Core.Primitives;

/// <summary>
/// Describes how a message between nodes, or a structure within one, is serialized as a MessagePack array. The array has required fields
/// followed by optional ones, and a reader skips any fields that it doesn't know. Adding a field therefore takes one call of <c>Then</c>,
/// and is compatible with older nodes. For malformed input, reading throws the exceptions that <see cref="Malformed.IsParseError"/>
/// recognizes.
/// </summary>
/// <param name="requiredFields">The number of required fields.</param>
/// <param name="write">
/// Writes the required fields for a reader with the given language level, which is the version of the protocol that the reader understands.
/// </param>
/// <param name="read">Reads the required fields.</param>
internal sealed class WireForm<T>(int requiredFields, WireForm<T>.FieldWriter write, Packed.Reading<T> read)
{
    private readonly List<(int Level, Func<T, bool> HasValue, FieldWriter Write, FieldReader Read)> _optionalFields = [];
    private (int Level, Func<T, bool> Predicate)? _condition;

    /// <summary>Creates a form whose required fields are the same at every language level.</summary>
    public WireForm(int requiredFields, Packed.Writing<T> write, Packed.Reading<T> read)
        : this(requiredFields, (ref to, value, _) => write(ref to, value), read)
    {
    }

    public delegate void FieldWriter(ref MessagePackWriter writer, T value, int level);

    public delegate T FieldReader(ref MessagePackReader reader, T value);

    /// <summary>
    /// Adds an optional field, which is needed if <paramref name="hasValue"/> returns true and the reader supports the language
    /// <paramref name="level"/>. Fields are identified by position, so the array ends with the last needed field, and includes all fields
    /// before it. A field that must never be omitted has level 0, and its sender must then choose a reader that knows it.
    /// </summary>
    public WireForm<T> Then(int level, Func<T, bool> hasValue, FieldWriter write, FieldReader read)
    {
        _optionalFields.Add((level, hasValue, write, read));
        return this;
    }

    /// <summary>Adds an optional field that is written in the same way at every language level.</summary>
    public WireForm<T> Then(int level, Func<T, bool> hasValue, Packed.Writing<T> write, FieldReader read) =>
        Then(level, hasValue, (ref to, value, _) => write(ref to, value), read);

    /// <summary>
    /// Restricts this form to matching values, and to readers with at least the given level. Use it for a type that has several forms.
    /// </summary>
    public WireForm<T> OnlyIf(int level, Func<T, bool> predicate)
    {
        _condition = (level, predicate);
        return this;
    }

    public bool AppliesTo(T value, int level) =>
        _condition is not { } condition || (level >= condition.Level && condition.Predicate(value));

    /// <summary>Writes a structure for a reader with the given language level, or nil for a null value.</summary>
    public void Write(ref MessagePackWriter writer, T? value, int level)
    {
        if (value is null) writer.WriteNil();
        else Write(ref writer, null, value, level);
    }

    /// <summary>Writes an array of structures.</summary>
    public void WriteList(ref MessagePackWriter writer, IReadOnlyList<T> values, int level)
    {
        writer.WriteArrayHeader(values.Count);
        foreach (var value in values) Write(ref writer, value, level);
    }

    /// <summary>Writes the array. For a message, <paramref name="type"/> is written as the first field.</summary>
    public void Write(ref MessagePackWriter writer, byte? type, T value, int level)
    {
        var optionalCount = _optionalFields.Count;
        while (optionalCount > 0
            && (level < _optionalFields[optionalCount - 1].Level || !_optionalFields[optionalCount - 1].HasValue(value)))
            optionalCount--;
        writer.WriteArrayHeader((type is null ? 0 : 1) + requiredFields + optionalCount);
        if (type is not null) writer.Write(type.Value);
        write(ref writer, value, level);
        for (var index = 0; index < optionalCount; index++) _optionalFields[index].Write(ref writer, value, level);
    }

    /// <summary>Reads a structure.</summary>
    public T Read(ref MessagePackReader reader) => Read(ref reader, reader.ReadArrayHeader());

    /// <summary>Reads the remaining <paramref name="count"/> fields of an array whose header has already been read.</summary>
    public T Read(ref MessagePackReader reader, int count)
    {
        Malformed.ThrowUnless(count >= requiredFields, "a list has its fields");
        var value = read(ref reader);
        for (var index = 0; index < count - requiredFields; index++)
        {
            if (index < _optionalFields.Count) value = _optionalFields[index].Read(ref reader, value);
            else Malformed.Skip(ref reader);
        }

        return value;
    }
}
