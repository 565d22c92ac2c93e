namespace Swim.Hangfire.Storage;

/// <summary>
/// Recognizes the keys of Hangfire's own indexes and statistics. The adapter derives those from its jobs. They must never reach the
/// application's storage, where a Hangfire server or the import would act on them.
/// </summary>
internal static class OwnKeys
{
    private const string StatisticsPrefix = "stats:";

    public static bool IsSet(string key) => key is "schedule" or "awaiting" or SwimConnection.RetrySet or SwimConnection.RecurringSet;

    public static bool IsCounter(string key) =>
        key.StartsWith(StatisticsPrefix, StringComparison.Ordinal) && key.Split(':')[1] is "succeeded" or "failed" or "deleted";

    /// <summary>Returns the ID of the recurring job that a hash belongs to, or null for any other hash.</summary>
    public static string? RecurringIdOf(string key) =>
        key.StartsWith(SwimConnection.RecurringPrefix, StringComparison.Ordinal) ? key[SwimConnection.RecurringPrefix.Length..] : null;
}
