namespace Swim.Hangfire.Jobs;

/// <summary>
/// Thrown when the application uses a feature of Hangfire that the adapter doesn't support. Repeating the call can't help.
/// </summary>
internal sealed class UnsupportedException(string feature, string remedy)
    : NotSupportedException($"Swim.Hangfire doesn't support {feature}. {remedy}")
{
    private const string AddStorage = "Configure a Hangfire storage for them in AddHangfire, such as UsePostgreSqlStorage. "
        + "For a single instance, UseInMemoryStorage is enough if they needn't survive a restart.";

    public static UnsupportedException ForData(string kind, string key) =>
        new($"custom {kind}s without a Hangfire storage, and a filter or your code has used '{key}'", AddStorage);

    public static UnsupportedException ForLock(string resource) =>
        new($"distributed locks without a Hangfire storage, and a filter or your code has asked for '{resource}'", AddStorage);

    /// <summary>Finds this exception in a chain of inner exceptions, because Hangfire wraps what filters throw.</summary>
    public static UnsupportedException? In(Exception? error) =>
        error is null ? null : error as UnsupportedException ?? In(error.InnerException);
}
