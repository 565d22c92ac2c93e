using Swim.Core.Contract;
using Swim.Core.Membership;
using Swim.Node.Observability;

namespace Swim.Node.Hosting;

/// <summary>
/// Removes dead ephemeral members that their platform no longer lists, by sending a command to the state core. The membership core keeps
/// reporting such a member until it is removed, so a rejected command is retried.
/// </summary>
internal sealed class DroppedMemberRemover(StateLoop state, NodeLog log, CancellationToken stopping)
{
    public void OnDropped(RemoveDropped member) => _ = log.Faults.TryAsync("Removing a dropped member", () => RemoveAsync(member));

    // The removal is forced, because most members may be dead. The membership core has already checked the majority against the platform's
    // list of instances instead.
    private async Task RemoveAsync(RemoveDropped member)
    {
        try
        {
            var reply = await state.SendAsync(new RemoveMemberCommand(member.Id, Force: true), stopping).ConfigureAwait(false);
            if (reply is MemberRemoved { Existing: false }) log.Ephemeral.Dropped(member.Name, member.Id);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // This node is stopping, and another member will do the removal.
        }
    }
}
