using Swim.Core.Cells;
using Swim.Core.Contract;

namespace Swim.Core.Kernel;

/// <content>What the system bucket tells of the cluster itself.</content>
public sealed partial class ReplicaCore
{
    /// <summary>The IDs of the revoked tokens; the set never changes.</summary>
    public IReadOnlySet<ulong> RevokedTokens => _state.Revocations.In(_state.Store);

    private void TellOfSystem(Outbox outbox)
    {
        if (_state.Level.Refresh(_state.Store)) OnLevel(outbox);
        if (!_state.Removals.Refresh(_state.Store)) return;
        outbox.Add(new RemovalsChanged(_state.Removals.All));
        foreach (var removal in _state.Removals.All) _state.Store.Writers.NoteRemoved(removal.Node, removal.AtUnixMs);
    }

    // Workflows that came before it may be this node's to plan, where the first owner cannot read them.
    private void OnLevel(Outbox outbox)
    {
        outbox.Add(new LevelRaised(_state.Level.Value));
        if (_state.Placement is not null) _dirty.UnionWith(_runs.All());
    }
}
