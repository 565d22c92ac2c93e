namespace Swim.Hangfire.Jobs;

/// <summary>
/// Thrown when the application uses a feature of Hangfire that the adapter doesn't support. Repeating the call can't help.
/// </summary>
internal sealed class UnsupportedException(string feature, string remedy)
    : NotSupportedException($"Swim.Hangfire doesn't support {feature}. {remedy}")
{
    public static UnsupportedException ForData(string kind, string key) => new(
        $"custom {kind}s, and a filter or your code has used '{key}'", "Keep that data in your own database.");

    /// <summary>Finds this exception in a chain of inner exceptions, because Hangfire wraps what filters throw.</summary>
    public static UnsupportedException? In(Exception? error) =>
        error is null ? null : error as UnsupportedException ?? In(error.InnerException);
}
