using Swim.Core.Contract;
using Swim.Simulation.Checkers;
using Swim.Simulation.Time;
using Swim.Simulation.Workloads;

namespace Swim.Simulation.Flows;

/// <content>People who retry, pause and delete.</content>
internal sealed partial class FlowClients
{
    /// <summary>Words in the reason of a retry, by which checkers know what was asked.</summary>
    public const string NewKey = "--new-key", AllFailed = "--failed";

    private static readonly TimeSpan ResumedFrom = TimeSpan.FromSeconds(36);

    private int _requests;

    public static void StartWithOperators(Workload work)
    {
        foreach (var submission in work.Submissions.DistinctBy(static one => one.Id)) new FlowClients(work, submission).Operate();
    }

    public void Operate()
    {
        Start();
        for (var left = 1 + _prng.Next(5); left > 0; left--) Send(DrawRetry());
        for (var left = _prng.Next(4); left > 0; left--) Send(new PauseCommand(Namespace, submission.Id, _prng.Chance(500)));
        if (_prng.Chance(250)) Within(20, Cancel);
        if (_prng.Chance(80)) Within(22, Delete);
        work.Cluster.Post(EventKind.Client, -1, ResumedFrom, () => Resume(TicksMax));
    }

    private RetryCommand DrawRetry()
    {
        var (tasks, isNew) = (submission.Expected.Flow!.AllTasks.ToList(), _prng.Chance(300));
        var task = _prng.Chance(600) ? "" : tasks[_prng.Next(tasks.Count)].Id + (_prng.Chance(200) ? ".0" : "");
        return new RetryCommand(Namespace, submission.Id, task)
        {
            NewKey = isNew,
            WithDependents = task != "" && _prng.Chance(400),
            Reason = $"{(task == "" ? AllFailed : task)} {(isNew ? NewKey : "")}",
        };
    }

    // Some requests are sent twice, perhaps to both sides.
    private void Send(OperateCommand command)
    {
        command = command with { RequestId = $"r{_requests++}" };
        for (var left = 1 + _prng.Next(2); left > 0; left--) Within(22, () => Ask(command));
    }

    private void Delete() => Ask(new DeleteCommand(Namespace, submission.Id));

    private void Resume(int times)
    {
        if (work.Cluster.UpNodes.Any(node => Owners.Cells(node, submission.Id)?.IsPaused == true))
            Ask(new PauseCommand(Namespace, submission.Id, IsPaused: false) { RequestId = $"r{_requests++}" });
        if (times > 0) work.Cluster.Post(EventKind.Client, -1, TimeSpan.FromSeconds(2), () => Resume(times - 1));
    }
}
