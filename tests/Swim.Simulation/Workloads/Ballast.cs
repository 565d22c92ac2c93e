using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Workflows;
using Swim.Simulation.Time;

namespace Swim.Simulation.Workloads;

/// <summary>Workflows with large inputs that occupy memory until they are cancelled.</summary>
internal static class Ballast
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private static readonly ReadOnlyMemory<byte> Definition = CanonicalWorkflow.Write(WorkflowReader.Read(
        JsonDocumentReader.Read("""{"tasks":[{"id":"a","wait_for":{"event":"go"}}]}"""u8.ToArray()).Root!,
        new ReaderOptions()).Definition!);

    public static SubmitCommand Submission(int number, int bytes = 50_000)
    {
        var (key, input) = ($"{number:x32}", Encoding.UTF8.GetBytes($"\"{new string('x', bytes)}\""));
        return new SubmitCommand(WorkflowId.FromKey("default", key, Definition.Span, input), "default", key, Definition, input, AckLevel.K);
    }

    /// <summary>Submits about that many bytes within a few seconds, and cancels them all at <paramref name="until"/>.</summary>
    public static void Start(Simulator cluster, long bytes, TimeSpan from, TimeSpan until)
    {
        const int Count = 25;
        var prng = cluster.Draw("ballast");
        for (var number = 0; number < Count; number++)
        {
            var submission = Submission(number, (int)(bytes / Count));
            Send(submission, from + TimeSpan.FromMilliseconds(300 * number), () => Cancel(submission.Id));
        }

        void Cancel(WorkflowId id) =>
            Send(new CancelCommand("default", id), until > cluster.Elapsed ? until - cluster.Elapsed : default, static () => { });

        void Send(Command command, TimeSpan delay, Action onAccepted) => cluster.Post(EventKind.Client, -1, delay, () =>
        {
            var (node, isAccepted) = (cluster.Service[prng.Next(cluster.Service.Count)], false);
            if (node.Serves) node.Ask(command, reply => isAccepted = reply is not Refused);
            cluster.Post(EventKind.Client, -1, RetryDelay, () =>
            {
                if (isAccepted) onAccepted();
                else Send(command, TimeSpan.Zero, onAccepted);
            });
        });
    }
}
