using Swim.Core.Placement;

namespace Swim.Simulation.Evidence;

/// <summary>What the checkers derive from a node's placement themselves, so that they don't rely on the code that they check.</summary>
internal static class PlacementFacts
{
    extension(PlacementView placement)
    {
        /// <summary>True if the ring has three or more members, and at most half of them are believed to be up.</summary>
        public bool LacksMajority => placement.Map.Members.Length >= 3 && 2 * placement.LiveMembers <= placement.Map.Members.Length;
    }
}
