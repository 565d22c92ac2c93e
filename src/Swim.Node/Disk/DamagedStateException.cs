using Swim.Core.State;

namespace Swim.Node.Disk;

/// <summary>The exception that is thrown when stored data is unreadable, and the node knows no other node to restore it from.</summary>
/// <param name="directory">The path of the data directory.</param>
/// <param name="what">A sentence that describes the damage.</param>
internal sealed class DamagedStateException(string directory, string what) : DiskException(
    $"{what} This node knows no other owner to restore it from. Restore the directory from a backup. "
    + $"With --accept-log-damage the node starts without the damaged data; 'swim log verify {directory}' lists it.");
