using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Everything;

namespace Swim.Simulation.Sabotage;

/// <summary>A new signal for a running workflow is acknowledged and dropped, and so is every repeat of it.</summary>
internal sealed class LoseSignal(Simulator cluster) : Saboteur(cluster), IObserver
{
    private readonly Dictionary<(WorkflowId Run, string Name, string Id), int> _timesSent = [];
    private (WorkflowId Run, string Name, string Id)? _lost;

    public void OnCommandSent(Command command)
    {
        if (command is SignalCommand signal) _timesSent[KeyOf(signal)] = _timesSent.GetValueOrDefault(KeyOf(signal)) + 1;
    }

    public override void Arm(Caller caller) => Cluster.World.InterceptRequest = command =>
    {
        if (command is not SignalCommand signal) return null;
        if (MayStrike && _timesSent[KeyOf(signal)] == 1 && IsRunning(signal.Id))
        {
            _lost = KeyOf(signal);
            Strike($"signal {signal.EventId} for", $"{signal.Id}");
        }

        return _lost == KeyOf(signal) ? new Submitted(signal.Id, AckLevel.K, Existing: false) : null;
    };

    private static (WorkflowId, string, string) KeyOf(SignalCommand signal) => (signal.Id, signal.Name, signal.EventId);
}
