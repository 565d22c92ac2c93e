using Swim.Core.Workflows;

namespace Swim.Core.Contract;

/// <summary>The prefixes of the keys that Swim generates. All submissions with such a key stand for the same work.</summary>
internal static class GeneratedKeyPrefixes
{
    /// <summary>Begins the key of a workflow that is the lease of a lock on a Hangfire recurring job.</summary>
    public const string HangfireLock = "hf-lock/";

    /// <summary>Begins the key of a Hangfire job, which continues with the job's ID.</summary>
    public const string HangfireJob = "hf/";

    private static readonly string[] All = [HangfireJob, HangfireLock, "schedule/"];

    public static bool Matches(string key) => Array.Exists(All, prefix => key.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Returns true if a user has chosen the key. <paramref name="isGuarded"/> says so of a key that looks generated.</summary>
    public static bool IsUserKey(string key, bool isGuarded) =>
        key.Length > 0 && (isGuarded || !(GeneratedKeyFormat.Matches(key) || Matches(key)));
}
