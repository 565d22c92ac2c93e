namespace Swim.Core.Membership;

/// <summary>
/// Specifies where a received member record came from. <c>Roster</c> uses it to decide how far to trust the record, and whether to gossip
/// it.
/// </summary>
internal enum RecordSource : byte
{
    /// <summary>Gossip from another node. The record is trusted and passed on.</summary>
    Gossip,

    /// <summary>The member that the record describes.</summary>
    Subject,

    /// <summary>
    /// A push-pull (an exchange of member lists) with another node. One node's view can't declare a live member dead, so such a record only
    /// makes the member suspect.
    /// </summary>
    PushPull,

    /// <summary>
    /// A push-pull of a node that knows few members. Members that are new to it aren't gossiped, because all other nodes already know them.
    /// </summary>
    PushPullWhileJoining,
}
