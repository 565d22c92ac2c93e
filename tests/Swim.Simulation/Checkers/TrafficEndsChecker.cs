using Swim.Core.Api;
using Swim.Core.Contract;

namespace Swim.Simulation.Checkers;

/// <summary>After the heal, nodes that have nothing to do send each other few messages of their own accord.</summary>
internal sealed class TrafficEndsChecker(Simulator simulated) : IChecker, IObserver
{
    private const int MessagesPerNodeMax = 60;
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    private readonly Queue<(TimeSpan At, Type Kind)> _sent = [];

    public string Name => "TrafficEnds";

    public bool IsEventual => true;

    public string? FindViolation(Simulator cluster)
    {
        while (_sent.TryPeek(out var oldest) && oldest.At < cluster.Elapsed - Window) _sent.Dequeue();
        return _sent.Count <= MessagesPerNodeMax * cluster.UpNodes.Count() ? null
            : $"{_sent.Count} messages a second, mostly {_sent.CountBy(static one => one.Kind.Name).MaxBy(static kind => kind.Value).Key}";
    }

    public void OnSent(int from, int to, PeerMessage message)
    {
        if (simulated.IsHealed && message is not (Forward or ForwardAnswer)) _sent.Enqueue((simulated.Elapsed, message.GetType()));
    }
}
