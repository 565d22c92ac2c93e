using Swim.Client.Buffers;

namespace Swim.Node.Hosting;

/// <summary>
/// Holds the memory that one call has reserved from the <see cref="LargeResponseLimiter"/> until its response has been sent. This class is
/// thread-safe.
/// </summary>
internal sealed class ResponseLease : BufferLease
{
    /// <summary>True if this lease holds memory while other calls are waiting for some.</summary>
    public bool BlocksOthers => Current is { Quota.HasWaiters: true };
}
