using MessagePack;

namespace Swim.Core.Primitives;

/// <summary>
/// Describes how a message between nodes, or a structure within one, is serialized as a MessagePack array. The array has required fields
/// followed by optional ones, and a reader skips any fields that it doesn't know. Adding a field therefore takes one call of <c>Then</c>.
/// If a reader must not ignore the field, set it only once a new language level is active. For malformed input, reading throws the
/// exceptions that <see cref="Malformed.IsParseError"/> recognizes.
/// </summary>
/// <param name="requiredFields">The number of required fields.</param>
/// <param name="write">Writes the required fields.</param>
/// <param name="read">Reads the required fields.</param>
internal sealed class WireForm<T>(int requiredFields, Packed.Writing<T> write, Packed.Reading<T> read)
{
    private readonly List<(Func<T, bool> HasValue, Packed.Writing<T> Write, FieldReader Read)> _optionalFields = [];
    private Func<T, bool>? _condition;

    public delegate T FieldReader(ref MessagePackReader reader, T value);

    /// <summary>
    /// Adds an optional field. Fields are identified by position, so the array ends with the last field for which
    /// <paramref name="hasValue"/> returns true, and includes all fields before it.
    /// </summary>
    public WireForm<T> Then(Func<T, bool> hasValue, Packed.Writing<T> write, FieldReader read)
    {
        _optionalFields.Add((hasValue, write, read));
        return this;
    }

    /// <summary>Restricts this form to matching values. Use it for a type that has several forms.</summary>
    public WireForm<T> OnlyIf(Func<T, bool> predicate)
    {
        _condition = predicate;
        return this;
    }

    public bool AppliesTo(T value) => _condition is null || _condition(value);

    /// <summary>Writes a structure, or nil for a null value.</summary>
    public void Write(ref MessagePackWriter writer, T? value)
    {
        if (value is null) writer.WriteNil();
        else Write(ref writer, null, value);
    }

    /// <summary>Writes an array of structures.</summary>
    public void WriteList(ref MessagePackWriter writer, IReadOnlyList<T> values)
    {
        writer.WriteArrayHeader(values.Count);
        foreach (var value in values) Write(ref writer, value);
    }

    /// <summary>Writes the array. For a message, <paramref name="type"/> is written as the first field.</summary>
    public void Write(ref MessagePackWriter writer, byte? type, T value)
    {
        var optionalCount = _optionalFields.Count;
        while (optionalCount > 0 && !_optionalFields[optionalCount - 1].HasValue(value)) optionalCount--;
        writer.WriteArrayHeader((type is null ? 0 : 1) + requiredFields + optionalCount);
        if (type is not null) writer.Write(type.Value);
        write(ref writer, value);
        for (var index = 0; index < optionalCount; index++) _optionalFields[index].Write(ref writer, value);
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
