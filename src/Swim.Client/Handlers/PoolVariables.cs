namespace Swim.Client.Handlers;

/// <summary>The environment variables by which a node tells a process of its elastic pools how to connect.</summary>
internal static class PoolVariables
{
    /// <summary>Its worker ID.</summary>
    public const string Id = "SWIM_WORKER_ID";

    /// <summary>The gRPC address of the node.</summary>
    public const string Node = "SWIM_WORKER_NODE";

    /// <summary>Null where it is not set, or empty.</summary>
    public static string? Read(string name) => Environment.GetEnvironmentVariable(name)?.Trim() is { Length: > 0 } value ? value : null;
}
