namespace Swim.Core.State;

/// <summary>
/// Detects that this node's disk has been rolled back to an older state, such as a restored snapshot. The sign is a frame from another node
/// that mentions a write of this node that this node doesn't have. The node must then take a new writer ID, or it would reuse sequence
/// numbers.
/// </summary>
internal sealed class DiskRollbackDetector
{
    private bool _isDetected;

    /// <summary>
    /// Checks a received frame. <paramref name="nextSeq"/> is the sequence number that this node would give its next write to the frame's
    /// bucket. <c>Names</c> returns true if the frame mentions a write of this writer with that number or a higher one.
    /// </summary>
    public void Inspect(DeltaFrame frame, ulong writerId, ulong nextSeq) => _isDetected |= frame.Names(writerId, nextSeq);

    public bool IsDetected => _isDetected;

    /// <summary>Returns true if a rollback has been detected since the last call.</summary>
    public bool TakeDetected()
    {
        var wasDetected = _isDetected;
        _isDetected = false;
        return wasDetected;
    }
}
