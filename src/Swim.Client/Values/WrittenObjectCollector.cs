using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Collects the objects that this thread serializes, until it is disposed. The EF Core outbox uses it to find entities among a job's
/// arguments.
/// </summary>
internal sealed class WrittenObjectCollector : IDisposable
{
    [ThreadStatic]
    private static WrittenObjectCollector? _current;

    private readonly WrittenObjectCollector? _outer = _current;

    public List<(object Value, JsonTypeInfo Contract)> All { get; } = [];

    public static WrittenObjectCollector Collect() => _current = new WrittenObjectCollector();

    public static void Record(object value, JsonTypeInfo contract) => _current?.All.Add((value, contract));

    public void Dispose() => _current = _outer;
}
