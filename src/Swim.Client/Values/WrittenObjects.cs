using System.Text.Json.Serialization.Metadata;

namespace Swim.Client.Values;

/// <summary>
/// Collects the objects that this thread serializes, until it is disposed. The EF Core outbox uses it to find entities among a job's
/// arguments.
/// </summary>
internal sealed class WrittenObjects : IDisposable
{
    [ThreadStatic]
    private static WrittenObjects? _current;

    private readonly WrittenObjects? _outer = _current;

    public List<(object Value, JsonTypeInfo Contract)> All { get; } = [];

    public static WrittenObjects Collect() => _current = new WrittenObjects();

    public static void Note(object value, JsonTypeInfo contract) => _current?.All.Add((value, contract));

    public void Dispose() => _current = _outer;
}
