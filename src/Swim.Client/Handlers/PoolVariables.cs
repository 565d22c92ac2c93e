namespace Swim.Client.Handlers;

/// <summary>
/// Defines the environment variables that tell a worker process how to connect, when a node has started it as part of an elastic pool.
/// </summary>
internal static class PoolVariables
{
    /// <summary>The variable that holds the worker's ID.</summary>
    public const string Id = "SWIM_WORKER_ID";

    /// <summary>The variable that holds the node's gRPC address.</summary>
    public const string Node = "SWIM_WORKER_NODE";

    /// <summary>Returns the value of a variable, or null if it is unset or empty.</summary>
    public static string? Read(string name) => Environment.GetEnvironmentVariable(name)?.Trim() is { Length: > 0 } value ? value : null;
}
