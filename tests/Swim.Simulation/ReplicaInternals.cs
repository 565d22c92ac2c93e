using System.Runtime.CompilerServices;
using Swim.Core.Kernel;

namespace Swim.Simulation;

/// <summary>Gives the simulator access to the inside of a replica, so that the product needs no hook for that.</summary>
internal static class ReplicaInternals
{
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Components")]
    public static extern ReplicaComponents Internals(this ReplicaView replica);
}
