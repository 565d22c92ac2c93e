using System.Collections.Concurrent;
using System.Text.Json;

namespace Swim.Client.Jobs;

/// <summary>
/// Caches the documents of one handler's jobs, so that enqueueing a job serializes only its arguments. The cache is cleared when it is
/// full. This class is thread-safe.
/// </summary>
internal sealed class JobTemplates
{
    public const int CountMax = 32;

    private readonly ConcurrentDictionary<JobShape, string> _known = new(concurrencyLevel: 1, capacity: 1);

    public string? Find(JobShape shape) => _known.GetValueOrDefault(shape);

    public string Keep(JobShape shape, string document)
    {
        if (shape.Arguments is null) return document;
        if (_known.Count >= CountMax) _known.Clear();
        return _known[shape] = document;
    }
}

/// <summary>
/// Holds everything that a job's document depends on, apart from its handler and the text of its concurrency key. It is the key of
/// <c>JobTemplateCache</c>.
/// </summary>
/// <param name="Json">The options that determine the arguments' names.</param>
/// <param name="Arguments">The <see cref="JobArguments.Form"/> of the arguments, or null if the document can't be cached.</param>
/// <param name="WaitField">The field of <c>wait_for</c> in a delayed job, or null.</param>
/// <param name="UsualAttempts">The number of attempts if neither the options nor the handler sets it.</param>
internal readonly record struct JobShape(JsonSerializerOptions Json, string? Arguments, string? WaitField, int UsualAttempts)
{
    public (int? Attempts, TimeSpan? Backoff, TimeSpan? MaxBackoff) Retry { get; init; }

    public TimeSpan? Timeout { get; init; }

    public SwimPriority? Priority { get; init; }

    /// <summary>Gets whether the concurrency key has only digits. It is null without a key.</summary>
    public bool? IsKeyNumeric { get; init; }
}
