using Swim.Core.Contract;
using EventWait = Swim.V1.EventWait;

namespace Swim.Node.Web.Screens;

/// <summary>Tells the waits that a person is to answer from the others.</summary>
internal static class Approvals
{
    /// <summary>A node before version 0.5 does not say, and then the name of the event tells.</summary>
    public static bool Has(EventWait wait) => wait.HasApproval ? wait.Approval : AwaitedEvent.IsApproval(wait.Event);
}
