using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Membership;

/// <content>This part receives the outcomes of link tests. See <see cref="LinkMonitor"/>.</content>
internal sealed partial class MembershipCore
{
    private const int StartupProbes = 3;

    // This is null if the host doesn't perform link tests.
    private readonly LinkMonitor? _links;

    /// <summary>Handles the response to a <see cref="SendLinkTest"/>. The buffer isn't retained.</summary>
    internal void OnLinkTestAnswered(Now now, SendLinkTest test, ReadOnlyMemory<byte> body, Outbox outbox)
    {
        if (!BeginInput(now, outbox)) return;
        var reason = FindRejectReason(_packets.DecodeGrpc(body, out var message, _receivedRecords), message, outbox);
        if (reason is null && message.Kind == SwimMessageKind.Ack && message.From == test.Peer)
        {
            MergeRecords(message, now, outbox);
            _links!.OnAnswered(test, now, outbox);
        }
        else
        {
            _links!.OnFailed(test, LinkError.WrongServer);
        }

        FinishInput(now, outbox);
    }

    internal void OnLinkTestFailed(SendLinkTest test, LinkError error) => _links!.OnFailed(test, error);

    /// <inheritdoc cref="LinkMonitor.OnOverloaded"/>
    internal void OnHostOverloaded(Now now) => _links?.OnOverloaded(now);

    // A restarted node must learn whether its peers are up before it begins to plan, even if it can't call them (see `FirstContact`).
    private void StartLinkTests(Now now, Outbox outbox)
    {
        if (_links is null) return;
        _links.Start(now);
        _roster.PendingChecks.AddRange(_roster.Live.PickRandom(_prng, StartupProbes));
        for (var probes = Math.Min(_roster.Dead.Count, StartupProbes); probes > 0; probes--) _detector.OnDeadProbe(now, outbox);
    }
}
