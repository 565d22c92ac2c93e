namespace Swim.Node.Security.Joining;

/// <summary>No member has given the key, and none has refused it: a later try with the same token may succeed.</summary>
internal sealed class JoinUnansweredException(string message) : IOException(message);
