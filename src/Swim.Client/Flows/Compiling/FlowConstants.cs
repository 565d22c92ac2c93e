using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Values;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Serializes the constants in a typed flow's lambdas with the same converters and checks as the flow's input. The serializer is passed in
/// a thread-static field, because the compiler's delegates receive only JSON options.
/// </summary>
internal static class FlowConstants
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, ValueJson> DefaultWriters = [];

    [ThreadStatic]
    private static ValueJson? _writer;

    /// <summary>Compiles a flow, and writes its constants with <paramref name="writer"/>.</summary>
    public static string Compile<TIn, TOut>(Flow<TIn, TOut> flow, FlowOptions options, ValueJson writer) =>
        Using(writer, () => flow.ToDocument(options));

    /// <summary>Accepts constants that lose data while <paramref name="compile"/> runs, as a replay of a recorded step must.</summary>
    public static T WithoutChecks<T>(JsonSerializerOptions json, Func<T> compile) => Using(WriterFor(json).Unchecked, compile);

    public static string Write(object? constant, Type type, JsonSerializerOptions json) => WriterFor(json).Write(constant, type);

    private static ValueJson WriterFor(JsonSerializerOptions json) => _writer is { } writer && writer.Options == json
        ? writer
        : DefaultWriters.GetValue(json, static options => new ValueJson(options, NullLogger.Instance));

    private static T Using<T>(ValueJson writer, Func<T> compile)
    {
        var outer = _writer;
        _writer = writer;
        try
        {
            return compile();
        }
        finally
        {
            _writer = outer;
        }
    }
}
