namespace Swim.Client.Security;

/// <summary>
/// Pools whose arguments choose the code that runs, so that only the application may submit work for them. If this service is
/// registered, the application's node requires TLS, and <c>MapSwim</c> rejects documents that use these pools.
/// </summary>
/// <param name="Name">The name of a pool. Pools whose names continue it after a period are reserved too.</param>
/// <param name="Owner">The name of the registration method that reserved the pools, for error messages.</param>
internal sealed record ReservedPools(string Name, string Owner)
{
    public bool HasTool(string tool) =>
        tool.StartsWith(Name, StringComparison.Ordinal) && tool.AsSpan(Name.Length) is [':' or '.', ..];
}
