#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
namespace Swim.Core.Workflows;
#endif

/// <summary>
/// Defines the list of grants that a workflow method declares for its steps. Each entry is <c>POOL:TASK</c> or <c>POOL:*</c>. Swim.Client
/// compiles this file too.
/// </summary>
internal static class MethodGrants
{
    public const int CountMax = 100;

    private const string SecretPool = "secret";

    // The arguments of a Hangfire job choose the code that runs. The name is fixed here, because a node may not host the adapter.
    private const string HangfirePool = "hangfire";

    /// <summary>Splits a list at white space.</summary>
    public static string[] Split(string? text) => text?.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>Returns a sentence that says what is wrong with the list, or null if it is valid.</summary>
    public static string? FindError(IReadOnlyList<string> grants) => grants.Count > CountMax
        ? $"Grants has {grants.Count} entries, and {CountMax} are allowed. Use POOL:* to cover a whole pool."
        : grants.Select(FindEntryError).FirstOrDefault(static error => error is not null);

    /// <summary>Returns true if a run may use the tool without its submitter's grant, once a list or an operator allows that.</summary>
    public static bool CanDelegate(string tool) => WorkerTool.Is(tool) && !IsExcluded(WorkerTool.PoolOf(tool));

    /// <summary>Returns true if the list allows the tool.</summary>
    public static bool Covers(IReadOnlyList<string> grants, string tool) =>
        CanDelegate(tool) && (grants.Contains(tool) || grants.Contains($"{WorkerTool.PoolOf(tool)}:*"));

    private static string? FindEntryError(string grant) => grant.Split(':') switch
    {
        [var pool, _] when IsExcluded(pool) =>
            $"Grants can't contain '{grant}'. Only the submitter's token can allow built-in tasks, secrets and Hangfire jobs.",
        [var pool, "*"] when WorkerTool.IsPool(pool) => null,
        _ when WorkerTool.Is(grant) => null,
        _ => $"Grants contains '{grant}', which is not a grant. Write POOL:TASK or POOL:*, and separate the entries with spaces.",
    };

    private static bool IsExcluded(string pool) =>
        WorkerTool.Reserved.Append(SecretPool).Contains(pool, StringComparer.OrdinalIgnoreCase)
        || pool.Split('.')[0].Equals(HangfirePool, StringComparison.OrdinalIgnoreCase);
}
