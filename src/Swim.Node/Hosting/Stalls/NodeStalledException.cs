namespace Swim.Node.Hosting.Stalls;

/// <summary>A loop of the node stands still, and only a new process helps.</summary>
internal sealed class NodeStalledException(string message) : Exception(message);
