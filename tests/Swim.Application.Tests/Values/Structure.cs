using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;

namespace Swim.Application.Tests.Values;

/// <summary>Compares values by their runtime types and all of their fields. It shares no code with Swim's own checks.</summary>
/// <param name="read">Deserializes a <see cref="JsonElement"/>, which is what a member of type <see cref="object"/> receives.</param>
internal sealed class Structure(Func<JsonElement, Type, object?> read)
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    public bool AreEqual(object? sent, object? received)
    {
        if (sent is null || received is null) return sent == received;
        if (received is JsonElement json) return IsJsonOf(sent, json);
        if (sent is IEnumerable items and not string)
            return received is IEnumerable others && HaveEqualItems(items, others) && HaveEqualFields(sent, received, IsOwn);
        if (sent.GetType() != received.GetType()) return false;
        if (sent.GetType().GetProperty(nameof(PriorityQueue<,>.UnorderedItems)) is { } queued)
            return AreEqual(queued.GetValue(sent), queued.GetValue(received));
        return sent switch
        {
            DateTime or DateTimeOffset => ((IFormattable)sent).ToString("O", CultureInfo.InvariantCulture)
                == ((IFormattable)received).ToString("O", CultureInfo.InvariantCulture),
            StringBuilder or Uri => sent.ToString() == received.ToString(),
            string or Version or IFormattable when sent is not ITuple => sent.Equals(received),
            _ => sent.GetType().IsPrimitive ? sent.Equals(received) : HaveEqualFields(sent, received, static _ => true),
        };
    }

    private static bool IsOwn(Type type) => type.Namespace == typeof(Structure).Namespace && !type.Name.StartsWith('<');

    // Queries and other collections have classes that only .NET can create.
    private static Type ReadableTypeOf(object sent) => sent is IEnumerable && !sent.GetType().IsArray
        && !sent.GetType().IsPublic && !IsOwn(sent.GetType())
        ? sent.GetType().GetInterfaces().First(static type => type.Name == typeof(IEnumerable<>).Name)
        : sent.GetType();

    // The search in a set also tries the JSON of other elements, which may be of another type.
    private bool IsJsonOf(object sent, JsonElement json)
    {
        try
        {
            return AreEqual(sent, read(json, ReadableTypeOf(sent)));
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private bool HaveEqualFields(object sent, object received, Func<Type, bool> isCompared)
    {
        for (var level = sent.GetType(); level is not null && isCompared(level); level = level.BaseType)
        {
            if (!level.IsInstanceOfType(received)) return false;
            if (!level.GetFields(Declared).All(field => AreEqual(field.GetValue(sent), field.GetValue(received)))) return false;
        }

        return true;
    }

    private bool HaveEqualItems(IEnumerable sent, IEnumerable received)
    {
        var (items, others) = (sent.Cast<object?>().ToList(), received.Cast<object?>().ToList());
        var interfaces = sent.GetType().GetInterfaces().Select(static type => type.Name).ToList();
        if (interfaces.Contains(typeof(IGrouping<,>).Name) || sent is System.Collections.Specialized.NameValueCollection) return false;
        var isUnordered = (sent is IDictionary && sent is not IList) || interfaces.Contains(typeof(ISet<>).Name);
        return items.Count == others.Count && (isUnordered
            ? items.TrueForAll(item => others.Exists(other => AreEqual(item, other)))
            : items.Zip(others).All(pair => AreEqual(pair.First, pair.Second)));
    }
}
