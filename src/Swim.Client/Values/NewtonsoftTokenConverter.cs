using System.Collections;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Client.Values;

/// <summary>
/// Converts Newtonsoft.Json's <c>JToken</c> types, whose values System.Text.Json would write as empty arrays. It uses reflection, so that
/// this package doesn't depend on that library.
/// </summary>
internal sealed class NewtonsoftTokenConverter : JsonConverterFactory
{
    private const string Prefix = "Newtonsoft.Json.Linq.";

    /// <summary>Gets a value indicating whether this process has ever serialized a token.</summary>
    public static bool AreInUse { get; private set; }

    public override bool CanConvert(Type typeToConvert) => TokenBaseOf(typeToConvert) is not null;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Converter<>).MakeGenericType(typeToConvert), TokenBaseOf(typeToConvert))!;

    private static Type? TokenBaseOf(Type? type) => type is null || type.FullName == Prefix + "JToken" ? type : TokenBaseOf(type.BaseType);

    // Newtonsoft.Json reads fractions as doubles. A decimal is used only where a double would lose digits.
    private static object NumberOf(JsonElement number)
    {
        var invariant = CultureInfo.InvariantCulture;
        if (number.TryGetInt64(out var integer)) return integer;
        if (BigInteger.TryParse(number.GetRawText(), NumberStyles.AllowLeadingSign, invariant, out var large)) return large;
        var real = number.GetDouble();
        var losesDigits = number.TryGetDecimal(out var exact)
            && decimal.TryParse(real.ToString(invariant), NumberStyles.Float, invariant, out var rounded) && rounded != exact;
        return losesDigits ? exact : real;
    }

    private sealed class Converter<T>(Type token) : JsonConverter<T>
    {
        private readonly Type _object = token.Assembly.GetType(Prefix + "JObject")!;
        private readonly Type _array = token.Assembly.GetType(Prefix + "JArray")!;
        private readonly ConstructorInfo _value = token.Assembly.GetType(Prefix + "JValue")!.GetConstructor([typeof(object)])!;

        private readonly ConstructorInfo _property =
            token.Assembly.GetType(Prefix + "JProperty")!.GetConstructor([typeof(string), typeof(object)])!;

        // ToString(Formatting, params JsonConverter[]) is the overload that returns JSON for every kind of token.
        private readonly MethodInfo _toJson =
            token.GetMethods().First(static method => method.Name == nameof(ToString) && method.GetParameters().Length == 2);

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var json = JsonElement.ParseValue(ref reader);
            if (typeof(T).FullName == Prefix + "JRaw") return (T)Activator.CreateInstance(typeof(T), json.GetRawText())!;
            return Build(json, typeof(T)) is T result ? result : throw new JsonException();
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            AreInUse = true;
            var parameters = _toJson.GetParameters();
            object[] arguments =
                [Enum.ToObject(parameters[0].ParameterType, 0), Array.CreateInstanceFromArrayType(parameters[1].ParameterType, 0)];
            var text = (string)_toJson.Invoke(value, BindingFlags.DoNotWrapExceptions, null, arguments, null)!;
            // Parsing rejects the tokens that are not JSON values, such as a lone JProperty.
            using var json = JsonDocument.Parse(text, new() { MaxDepth = options.MaxDepth, CommentHandling = JsonCommentHandling.Skip });
            json.WriteTo(writer);
        }

        private static IList Fill(Type container, Type? declared, IEnumerable<object> children)
        {
            var list = (IList)Activator.CreateInstance(container.IsAssignableFrom(declared) ? declared : container)!;
            foreach (var child in children) list.Add(child);
            return list;
        }

        // The library's own parser would turn strings that look like dates into local times.
        private object Build(JsonElement json, Type? declared = null) => json.ValueKind switch
        {
            JsonValueKind.Object =>
                Fill(_object, declared, json.EnumerateObject().Select(member => _property.Invoke([member.Name, Build(member.Value)]))),
            JsonValueKind.Array => Fill(_array, declared, json.EnumerateArray().Select(item => Build(item))),
            JsonValueKind.Number => _value.Invoke([NumberOf(json)]),
            JsonValueKind.True or JsonValueKind.False => _value.Invoke([json.GetBoolean()]),
            _ => _value.Invoke([json.GetString()]),
        };
    }
}
