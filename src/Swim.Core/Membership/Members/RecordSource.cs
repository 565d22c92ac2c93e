namespace Swim.Core.Membership;

/// <summary>Where a record came from; it decides how far it is believed and spread.</summary>
internal enum RecordSource : byte
{
    /// <summary>A rumour: believed as it is, spread on.</summary>
    Gossip,

    /// <summary>The member itself.</summary>
    Subject,

    /// <summary>A push-pull with somebody else: one view alone buries nobody.</summary>
    PushPull,

    /// <summary>The same, by a node that knows little: members new to it are not spread, since everybody else knows them.</summary>
    PushPullOfJoiner,
}
