using System.Collections.Concurrent;

namespace Swim.Hangfire.Tests.Conformance;

/// <summary>What the jobs of one test have done, and a gate at which they can wait. Jobs find it by the test's tag.</summary>
public sealed class Probe
{
    private static readonly ConcurrentDictionary<string, Probe> ByTag = new();

    private readonly TaskCompletionSource _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ConcurrentQueue<string> Events { get; } = new();

    public object? Value { get; set; }

    public Task Opened => _gate.Task;

    public static Probe Of(string tag) => ByTag.GetOrAdd(tag, static _ => new Probe());

    /// <summary>Records an event, and returns how often it has happened.</summary>
    public int Add(string text)
    {
        Events.Enqueue(text);
        return Events.Count(seen => seen == text);
    }

    public void Open() => _gate.TrySetResult();
}
