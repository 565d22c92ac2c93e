using System.Text;
using Swim.Core.Api;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Scheduling;
using Swim.Simulation.Time;

namespace Swim.Simulation.Nodes;

/// <summary>
/// Adds a node's replies to clients, and its messages to workers, to the trace hash, which fingerprints a simulated run. The simulator
/// passes both as objects, so they don't appear in any network frame.
/// </summary>
internal sealed class ReplyTrace(Timeline timeline, int node)
{
    public void Add(long commandId, Reply reply) => Add(EventKind.Client, PeerCodec.Encode(new ForwardAnswer(commandId, reply)));

    public void Add(WorkerOutput output)
    {
        switch (output)
        {
            case AssignToWorker assign:
                AddText($"{assign.Connection} {assign.Token} {assign.Timeout.Ticks}");
                Add(EventKind.Worker, PeerCodec.Encode(assign.Dispatch));
                break;
            case DismissWorker dismiss:
                Add(dismiss.Connection, dismiss.Why);
                break;
            default:
                // The other records contain only strings and numbers, so ToString covers all their content.
                AddText($"{output}");
                break;
        }
    }

    private void AddText(FormattableString text) => Add(EventKind.Worker, Encoding.UTF8.GetBytes(FormattableString.Invariant(text)));

    private void Add(EventKind kind, byte[] bytes) => timeline.Trace.Add(timeline.Ticks, node, kind, bytes);
}
