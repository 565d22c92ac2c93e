using Swim.Core.Storage;

namespace Swim.Node.Disk;

/// <summary>A part of what was durable cannot be read, and this node knows of no other that has it too.</summary>
public sealed class DamagedStateException(string directory, string what) : DiskException(
    $"{what} This node knows no other owner to restore it from. Restore the directory from a backup. "
    + $"With --accept-log-damage the node starts without the damaged data; 'swim log verify {directory}' lists it.");
