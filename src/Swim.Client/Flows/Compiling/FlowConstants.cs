using System.Text.Json;
using Swim.Client.Values;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Serializes the constants in a typed flow's lambdas with the same converters and checks as the flow's input. The serializer is passed in
/// a thread-static field, because the compiler's delegates receive only JSON options.
/// </summary>
internal static class FlowConstants
{
    [ThreadStatic]
    private static ValueJson? _writer;

    /// <summary>Compiles a flow, and writes its constants with <paramref name="writer"/>.</summary>
    public static string Compile<TIn, TOut>(Flow<TIn, TOut> flow, FlowOptions options, ValueJson writer)
    {
        var outer = _writer;
        _writer = writer;
        try
        {
            return flow.ToDocument(options);
        }
        finally
        {
            _writer = outer;
        }
    }

    public static string Write(object? constant, Type type, JsonSerializerOptions json) => _writer is { } writer && writer.Options == json
        ? writer.Write(constant, type)
        : ValueJson.TextOf(JsonSerializer.SerializeToUtf8Bytes(constant, json.GetTypeInfo(type)), json);
}
