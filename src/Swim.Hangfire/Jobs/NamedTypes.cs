using Hangfire.Common;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace Swim.Hangfire.Jobs;

/// <summary>
/// Finds the types that JSON names in <c>$type</c> properties. They count whatever the serializer's settings are, because an attribute can
/// turn type names on for a single member. A name that isn't a type is only data.
/// </summary>
internal static class NamedTypes
{
    private const string Member = "$type";

    public static bool MayBeIn(string? json) =>
        json is not null && (json.Contains(Member, StringComparison.Ordinal) || json.Contains(@"\u", StringComparison.Ordinal));

    // The application's settings decide which of the two resolvers is used.
    public static IEnumerable<Type> In(IEnumerable<string?> values) => values.Where(MayBeIn).SelectMany(NamesIn).Distinct()
        .SelectMany(static name => new[] { TryResolve(name, TypeHelper.CurrentTypeResolver), TryResolve(name, Binder.Resolve) })
        .OfType<Type>();

    // This uses the same lenient parser as Hangfire, which accepts single quotes, comments and escaped names.
    private static List<string> NamesIn(string? json)
    {
        var names = new List<string>();
        using var reader = new JsonTextReader(new StringReader(json!)) { MaxDepth = null, DateParseHandling = DateParseHandling.None };
        try
        {
            for (var isTypeName = false; reader.Read();)
            {
                if (reader.TokenType == JsonToken.Comment) continue;
                if (isTypeName && reader is { TokenType: JsonToken.String, Value: string name }) names.Add(name);
                isTypeName = reader is { TokenType: JsonToken.PropertyName, Value: Member };
            }
        }
        catch (JsonReaderException)
        {
            // Hangfire stores some values as plain text, and can't read beyond this point either.
        }

        return names;
    }

    private static Type? TryResolve(string name, Func<string, Type?> resolve)
    {
        try
        {
            return resolve(name);
        }
        catch (Exception unknown) when (unknown is not OutOfMemoryException)
        {
            return null;
        }
    }

    /// <summary>Resolves a name as Newtonsoft.Json does, but keeps the serializer from creating the type.</summary>
    private sealed class Binder : DefaultSerializationBinder
    {
        private Type? _found;

        public static Type? Resolve(string name)
        {
            var binder = new Binder();
            var serializer = new JsonSerializer { TypeNameHandling = TypeNameHandling.Objects, SerializationBinder = binder };
            new JObject { [Member] = name }.ToObject<object>(serializer);
            return binder._found;
        }

        public override Type BindToType(string? assemblyName, string typeName)
        {
            _found = base.BindToType(assemblyName, typeName);
            return typeof(object);
        }
    }
}
