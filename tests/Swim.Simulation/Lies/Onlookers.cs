using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Time;

namespace Swim.Simulation.Lies;

/// <summary>People who read, in every way there is, what was lied about. Much is derived from the cells only when somebody asks.</summary>
internal sealed class Onlookers(Simulator cluster, Liar liar, TimeSpan until)
{
    private const string Namespace = "default";
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly Prng _prng = cluster.Draw("onlookers");

    public void Start() => cluster.Post(EventKind.Client, -1, Pause, Look);

    private void Look()
    {
        if (cluster.Elapsed < until) Start();
        var node = _prng.Pick(cluster.Nodes);
        if (liar.Told.Count == 0 || !node.Serves) return;
        var id = _prng.Pick(liar.Told).Key.Workflow;
        var cells = node.Replica!.Find(id);
        var task = cells?.Definition is { Tasks.Count: > 0 } definition ? _prng.Pick(definition.Tasks).Id : "";
        foreach (var command in CommandsFor(_prng.Chance(500) ? cells?.RootId ?? id : id, task)) node.Ask(command, static _ => { });
    }

    private IEnumerable<Command> CommandsFor(WorkflowId id, string task)
    {
        yield return new GetCommand(Namespace, id, TimeSpan.Zero);
        yield return new HistoryCommand(Namespace, id, default, 100);
        yield return new ExplainCommand(Namespace, id, _prng.Chance(500) ? task : "");
        yield return new InputCommand(Namespace, id, task, 0);
        yield return new RunStatusCommand(Namespace, id);
        yield return new ListStepsCommand(Namespace, id, 0, 100);
        yield return new ReadJournalCommand(Namespace, id, 0, 0);
        yield return new LogsCommand(Namespace, id, task, 0, 0);
        if (_prng.Chance(100)) yield return new ListCommand(Namespace, ListPlace.Start, 50, 0, "", "", BucketSet.All());
        if (_prng.Chance(100)) yield return new OverviewCommand(Namespace, BucketSet.All());
        if (_prng.Chance(30)) yield return new ForceCancelCommand(Namespace, id, KeepsEffects: _prng.Chance(500));
        if (_prng.Chance(100))
            yield return new RetryCommand(Namespace, id, _prng.Chance(500) ? task : "") { RequestId = $"{_prng.NextUInt64()}" };
    }
}
