using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Node.Observability;

namespace Swim.Node.Hosting;

/// <summary>Has the state core remove the members that membership finds dropped. What is refused now is asked for again.</summary>
internal sealed class DroppedRemover(StateLoop state, NodeLog log, CancellationToken stopping)
{
    public void OnDropped(RemoveDropped member) => _ = log.Faults.TryAsync("Removing a dropped member", () => RemoveAsync(member));

    // Forced: the dead may be most of the members, and membership has counted by the platform's list instead.
    private async Task RemoveAsync(RemoveDropped member)
    {
        try
        {
            var reply = await state.AskAsync(new RemoveMemberCommand(member.Id, Force: true), stopping).ConfigureAwait(false);
            if (reply is MemberRemoved { Existing: false }) log.Ephemeral.Dropped(member.Name, member.Id);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // Another member removes it.
        }
    }
}
