using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;
using Swim.Simulation.Time;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Flows;

/// <summary>People who send events to a workflow and cancel it, each time through any node.</summary>
internal sealed partial class FlowClients(Workload work, Submission submission)
{
    private const string Namespace = "default";
    private const int TicksMax = 200;

    private readonly Prng _prng = work.Cluster.Draw($"clients of {submission.Id}");

    public static void Start(Workload work)
    {
        foreach (var submission in work.Submissions.DistinctBy(static one => one.Id)) new FlowClients(work, submission).Start();
    }

    public void Start()
    {
        var waits = submission.Expected.Flow!.AllTasks.Where(static task => task.Action == FlowAction.Event).ToList();
        if (waits.Exists(static wait => wait.Ms == 0)) Within(10, () => Tick(0));
        // Few IDs, so that some come twice with different payloads.
        for (var left = waits.Exists(static wait => wait.Ms > 0) ? 2 + _prng.Next(8) : 0; left > 0; left--)
            Within(20, () => Signal($"go-{Math.Max(0, _prng.Next(5) - 2)}", _prng.Next(4)));
        if (_prng.Chance(120)) Within(20, Cancel);
    }

    private void Tick(int number)
    {
        if (work.Cluster.UpNodes.Any(node => IsOpen(node.Replica?.Find(submission.Id))))
            Signal(FlowGenerator.Tick, number);
        if (number < TicksMax) work.Cluster.Post(EventKind.Client, -1, TimeSpan.FromSeconds(3), () => Tick(number + 1));
    }

    private static bool IsOpen(WorkflowCells? root) => root?.Run is not null && root.Tree().Any(static cells => cells.IsOpen);

    private void Signal(string name, int id)
    {
        var answer = id % 2 == 0 ? "approved" : "Approved";
        var payload = Formula.Fields(("n", _prng.Next(3)), (answer, _prng.Chance(850)), ("by", _prng.Next(1_000)));
        var variants = submission.Expected.Flow!.AllTasks.Where(static task => task.Action == FlowAction.Event)
            .Select(static wait => $"{wait.Value!.Written}").Where(written => written.StartsWith($"{name}/", StringComparison.Ordinal));
        foreach (var variant in variants.Prepend(name))
            Ask(new SignalCommand(Namespace, submission.Id, variant, $"e{id}", CanonicalJson.Write(payload)));
    }

    private void Cancel()
    {
        foreach (var same in work.Submissions.Where(other => other.Id == submission.Id)) same.CancelAsked = true;
        Ask(new CancelCommand(Namespace, submission.Id));
    }

    private void Ask(Command command)
    {
        var node = work.Cluster.Service[_prng.Next(work.Cluster.Service.Count)];
        if (node.Serves) node.Ask(command, static _ => { });
    }

    private void Within(int seconds, Action act) =>
        work.Cluster.Post(EventKind.Client, -1, submission.At + _prng.Between(TimeSpan.Zero, TimeSpan.FromSeconds(seconds)), act);
}
