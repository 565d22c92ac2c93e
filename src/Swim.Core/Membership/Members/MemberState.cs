namespace Swim.Core.Membership;

/// <summary>
/// Specifies what a node believes about a member (SWIM, Das et al. 2002, sections 3.2 and 4.2). Within one incarnation, a later value
/// overrides an earlier value.
/// </summary>
internal enum MemberState : byte
{
    /// <summary>The member responds, or no node has reported otherwise.</summary>
    Alive,

    /// <summary>The member answered neither a direct nor an indirect probe. It can still refute the suspicion.</summary>
    Suspect,

    /// <summary>
    /// The suspicion has expired, or the member has shut down. It stays on the ring and is still probed, and a higher incarnation revives
    /// it.
    /// </summary>
    Dead,

    /// <summary>The member has left permanently. This state is final within its epoch.</summary>
    Left,
}
