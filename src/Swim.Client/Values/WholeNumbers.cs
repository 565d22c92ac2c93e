using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Deserializes JSON that has whole numbers such as <c>3.0</c> and <c>1e2</c> where its type has integers. A Python <c>float</c> or a
/// <c>decimal</c> is written that way, and System.Text.Json reads an integer only without a fraction and an exponent. Other numbers keep
/// their spelling, so a <c>decimal</c> keeps its scale.
/// </summary>
internal sealed class WholeNumbers(byte[] json, JsonTypeInfo root)
{
    // No integer type needs a longer exponent, and a longer one could take any amount of memory.
    private const int ExponentLengthMax = 4;

    // Only a BigInteger can hold this number.
    private const double FixedSizeLimit = 1e39;

    // The numbers in the order of the JSON. It isn't known whether a custom converter needs an integer.
    private readonly List<(int Start, int Length, string Digits, bool IsForConverter)> _found = [];

    /// <summary>Finds the numbers that may need respelling. Returns null if there are none, or for malformed JSON.</summary>
    public static WholeNumbers? Find(byte[] json, JsonTypeInfo contract)
    {
        var numbers = new WholeNumbers(json, contract);
        try
        {
            using var document = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = contract.Options.MaxDepth });
            numbers.Visit(document.RootElement, contract.Type);
        }
        catch (JsonException)
        {
            return null;
        }

        return numbers._found.Count == 0 ? null : numbers;
    }

    /// <summary>Deserializes the respelled JSON. Custom converters get the original numbers, unless that fails.</summary>
    public object? Deserialize()
    {
        try
        {
            return JsonSerializer.Deserialize(Respell(includesConverters: false), root);
        }
        catch (JsonException) when (_found.Exists(static number => number.IsForConverter))
        {
            return JsonSerializer.Deserialize(Respell(includesConverters: true), root);
        }
    }

    private static bool IsInteger(Type type) => Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64
        || type == typeof(Int128) || type == typeof(UInt128) || type == typeof(BigInteger);

    private static string? IntegerOf(ReadOnlySpan<byte> number, Type? type)
    {
        if (!number.ContainsAny(".eE"u8) && !number.SequenceEqual("-0"u8)) return null;
        if (number.IndexOfAny("eE"u8) is >= 0 and var exponent && number.Length - exponent - 1 > ExponentLengthMax) return null;
        if (type != typeof(BigInteger) && Math.Abs(double.Parse(number, CultureInfo.InvariantCulture)) >= FixedSizeLimit) return null;
        return BigInteger.TryParse(Encoding.ASCII.GetString(number), NumberStyles.Float, CultureInfo.InvariantCulture, out var whole)
            ? whole.ToString(CultureInfo.InvariantCulture)
            : null;
    }

    private ReadOnlySpan<byte> Respell(bool includesConverters)
    {
        var (output, copied) = (new ArrayBufferWriter<byte>(json.Length), 0);
        foreach (var (start, length, digits, _) in _found.Where(number => includesConverters || !number.IsForConverter))
        {
            output.Write(json.AsSpan(copied..start));
            Encoding.ASCII.GetBytes(digits, output);
            copied = start + length;
        }

        output.Write(json.AsSpan(copied));
        return output.WrittenSpan;
    }

    private JsonTypeInfo? ContractOf(Type type) =>
        type == root.Type ? root : root.Options.TryGetTypeInfo(type, out var contract) ? contract : null;

    // The type is null within a value that a custom converter reads.
    private void Visit(JsonElement value, Type? type)
    {
        if (type is not null) type = Nullable.GetUnderlyingType(type) ?? type;
        if (type is null || IsInteger(type)) VisitAll(value, type);
        else if (CollectionReaders.Has(type)) VisitAll(value, type.GenericTypeArguments[^1]);
        else if (ContractOf(type) is not { } contract) VisitAll(value, null);
        else if (contract.Converter.GetType().Assembly != typeof(JsonSerializer).Assembly) VisitAll(value, null);
        else if (contract.Kind == JsonTypeInfoKind.Object && value.ValueKind == JsonValueKind.Object) VisitObject(value, contract);
        else if (contract.ElementType is { } element) VisitAll(value, element);
    }

    // Visits a number, or everything that a collection contains.
    private void VisitAll(JsonElement value, Type? type)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Number when type is null || IsInteger(type):
                var number = JsonMarshal.GetRawUtf8Value(value);
                if (IntegerOf(number, type) is { } digits && json.AsSpan().Overlaps(number, out var start))
                    _found.Add((start, number.Length, digits, type is null));
                break;
            case JsonValueKind.Array:
                foreach (var item in value.EnumerateArray()) Visit(item, type);
                break;
            case JsonValueKind.Object when type is not null && value.TryGetProperty("$values", out var items):
                VisitAll(items, type);
                break;
            case JsonValueKind.Object:
                foreach (var member in value.EnumerateObject()) Visit(member.Value, type);
                break;
        }
    }

    private void VisitObject(JsonElement value, JsonTypeInfo contract)
    {
        if (contract.PolymorphismOptions is { } polymorphism && value.TryGetProperty(polymorphism.TypeDiscriminatorPropertyName, out var id)
            && polymorphism.DerivedTypes.FirstOrDefault(one => $"{one.TypeDiscriminator}" == $"{id}").DerivedType is { } derived)
            contract = ContractOf(derived) ?? contract;
        var comparison = root.Options.PropertyNameCaseInsensitive ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        foreach (var member in value.EnumerateObject())
        {
            var name = member.Name;
            if (contract.Properties.FirstOrDefault(property => property.Name.Equals(name, comparison)) is { } target)
                Visit(member.Value, target.CustomConverter is null ? target.PropertyType : null);
        }
    }
}
