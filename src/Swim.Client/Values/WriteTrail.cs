using System.Text.Json;

namespace Swim.Client.Values;

/// <summary>
/// Where the writing of a value stands. The body of an iterator or a query runs only then, so this tells its exceptions from those of a
/// value that cannot be written.
/// </summary>
internal sealed class WriteTrail
{
    private static readonly AsyncLocal<WriteTrail?> Current = new();

    private readonly Stack<bool> _isLazy = new();

    /// <summary>Follows what the calling asynchronous method writes from now on.</summary>
    public static WriteTrail Begin() => Current.Value = new WriteTrail();

    public static void Enter(bool isLazy)
    {
        if (Current.Value is not { } trail) return;
        // An iterator may start work that inherits the trail, and writes checkpoints.
        lock (trail._isLazy) trail._isLazy.Push(isLazy);
    }

    public static void Leave()
    {
        if (Current.Value is not { } trail) return;
        lock (trail._isLazy) trail._isLazy.TryPop(out _);
    }

    /// <summary>What a sequence threw while it made its next element; null where the writing failed for another reason.</summary>
    public Exception? OfSequence(Exception fault)
    {
        lock (_isLazy)
        {
            if (!_isLazy.TryPeek(out var isLazy) || !isLazy) return null;
        }

        // The serializer wraps this one kind, to add the path.
        if (fault is NotSupportedException { InnerException: NotSupportedException inner }) fault = inner;
        var isOfSerializer = fault.TargetSite?.Module == typeof(JsonSerializer).Module;
        // One with a line comes from reading, which only the sequence itself can have done.
        return !isOfSerializer || fault is JsonException { LineNumber: not null } ? fault : null;
    }
}
