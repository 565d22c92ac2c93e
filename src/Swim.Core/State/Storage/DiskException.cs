namespace Swim.Core.State;

/// <summary>
/// Thrown when the disk or the file system fails. The message names the operation, the file and the operating system's error.
/// </summary>
internal class DiskException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>Thrown when the disk is full or the quota is exhausted. The operation can be retried once space is free.</summary>
internal sealed class DiskFullException(string message, Exception? inner = null) : DiskException(message, inner);

/// <summary>Thrown when a sync fails. Anything written since the last successful sync may be lost, so the process must stop.</summary>
internal sealed class DiskSyncException(string message, Exception? inner = null) : DiskException(message, inner);
