using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Time;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Sagas;

/// <summary>People who cancel, retry, roll back, waive and delete, each time through any node.</summary>
internal sealed class SagaOperators(Workload work, Submission submission)
{
    private const string Namespace = "default";

    private readonly Prng _prng = work.Cluster.Draw($"operators of {submission.Id}");
    private int _requests;

    public static void Start(Workload work)
    {
        foreach (var submission in work.Submissions.DistinctBy(static one => one.Id)) new SagaOperators(work, submission).Start();
    }

    public void Start()
    {
        var (id, tasks) = (submission.Id, submission.Expected.Read.AllTasks.Select(static task => task.Id).ToList());
        string Any() => tasks[_prng.Next(tasks.Count)];
        for (var left = _prng.Next(4); left > 0; left--) Send(new RetryCommand(Namespace, id));
        if (_prng.Chance(150)) Send(new RetryCommand(Namespace, id, Any()) { NewKey = _prng.Chance(500), WithDependents = true });
        if (_prng.Chance(150)) Within(8, () => Ask(new CancelCommand(Namespace, id)));
        if (_prng.Chance(100)) Within(4, () => Ask(new KeepEffectsCommand(Namespace, id)));
        if (_prng.Chance(100)) Send(new RollbackCommand(Namespace, id));
        if (_prng.Chance(300)) Send(new RollbackCommand(Namespace, id, $"{tasks.Find(static task => task[0] == 'g')}.0"));
        if (_prng.Chance(150)) Send(new WaiveCommand(Namespace, id, Any()));
        if (_prng.Chance(150)) Within(25, Delete);
    }

    private void Delete() => Ask(new DeleteCommand(Namespace, submission.Id));

    private void Send(OperateCommand command)
    {
        command = command with { RequestId = $"r{_requests++}" };
        Within(22, () => Ask(command));
    }

    private void Ask(Command command)
    {
        if (command is CancelCommand or KeepEffectsCommand or RollbackCommand)
        {
            foreach (var same in work.Submissions.Where(other => other.Id == submission.Id)) same.CancelAsked = true;
        }

        var node = work.Cluster.Service[_prng.Next(work.Cluster.Service.Count)];
        if (node.Serves) node.Ask(command, static _ => { });
    }

    private void Within(int seconds, Action act) =>
        work.Cluster.Post(EventKind.Client, -1, submission.At + _prng.Between(TimeSpan.Zero, TimeSpan.FromSeconds(seconds)), act);
}
