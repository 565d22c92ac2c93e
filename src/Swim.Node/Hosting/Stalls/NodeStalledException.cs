namespace Swim.Node.Hosting.Stalls;

/// <summary>The exception with which the watchdog fails a node when one of its loops has hung, and only a restart can help.</summary>
internal sealed class NodeStalledException(string message) : Exception(message);
