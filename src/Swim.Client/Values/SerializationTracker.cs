using System.Text.Json;

namespace Swim.Client.Values;

/// <summary>
/// Tracks whether the serializer is currently inside a lazy sequence in a handler's result. An iterator or a query runs only during
/// serialization, so this tells the handler's own exceptions apart from a result that can't be serialized.
/// </summary>
internal sealed class SerializationTracker
{
    private static readonly AsyncLocal<SerializationTracker?> Current = new();

    /// <summary>
    /// One entry for each object or collection that is being written, with the innermost on top. It is true for a lazy sequence.
    /// </summary>
    private readonly Stack<bool> _isLazy = new();

    /// <summary>Starts to track everything that the calling asynchronous method serializes.</summary>
    public static SerializationTracker Begin() => Current.Value = new SerializationTracker();

    public static void Enter(bool isLazy)
    {
        if (Current.Value is not { } tracker) return;
        // The lock is needed because an iterator may start work that inherits this tracker and serializes checkpoints.
        lock (tracker._isLazy) tracker._isLazy.Push(isLazy);
    }

    public static void Leave()
    {
        if (Current.Value is not { } tracker) return;
        lock (tracker._isLazy) tracker._isLazy.TryPop(out _);
    }

    /// <summary>
    /// Returns the exception that a lazy sequence threw while it produced its next element, or null if serialization failed for another
    /// reason.
    /// </summary>
    public Exception? FindSequenceException(Exception exception)
    {
        lock (_isLazy)
        {
            if (!_isLazy.TryPeek(out var isLazy) || !isLazy) return null;
        }

        // The serializer wraps `NotSupportedException`, to add the JSON path.
        if (exception is NotSupportedException { InnerException: NotSupportedException inner }) exception = inner;
        var isFromSerializer = exception is LostDataException || exception.TargetSite?.Module == typeof(JsonSerializer).Module;
        // A `JsonException` with a line number comes from deserialization, which only the sequence's own code can have done.
        return !isFromSerializer || exception is JsonException { LineNumber: not null } ? exception : null;
    }
}
