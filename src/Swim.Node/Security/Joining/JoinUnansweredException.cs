namespace Swim.Node.Security.Joining;

/// <summary>
/// The exception that is thrown when no member has either provided the cluster key or rejected the join token. A later attempt with the
/// same token may succeed.
/// </summary>
internal sealed class JoinUnansweredException(string message) : IOException(message);
