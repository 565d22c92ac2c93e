using Swim.Core.Contract;
using EventWait = Swim.V1.EventWait;

namespace Swim.Node.Web.Screens;

/// <summary>Distinguishes waits for a person's approval from waits for other events.</summary>
internal static class Approvals
{
    /// <summary>
    /// Returns true if the wait is for an approval. Nodes before version 0.5 don't report that, so it is inferred from the event's name.
    /// </summary>
    public static bool IsApproval(EventWait wait) => wait.HasApproval ? wait.Approval : AwaitedEvent.IsApproval(wait.Event);
}
