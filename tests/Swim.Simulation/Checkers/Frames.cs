using Swim.Core.Contract;
using Swim.Core.Replication;
using Swim.Core.State;

namespace Swim.Simulation.Checkers;

/// <summary>The writes that a message tells.</summary>
internal static class Frames
{
    /// <summary>Those that are pushed, passed on as rumours, or sent by repair.</summary>
    public static IEnumerable<DeltaFrame> Of(PeerMessage message) => message switch
    {
        PushCells push => push.Frames,
        GossipCells gossip => gossip.Rumours.Select(static rumour => rumour.Frame),
        RepairCells repair => [repair.Frame],
        _ => [],
    };
}
