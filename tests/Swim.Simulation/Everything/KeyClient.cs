using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Outside;

namespace Swim.Simulation.Everything;

/// <summary>Submits under one key again and again, so that some submission meets the moment in which the key becomes free.</summary>
internal sealed class KeyClient(Simulator cluster, Transcript transcript, string key, bool deletes)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(700);

    private readonly Caller _caller = new(cluster, key);
    private Job? _deleted;

    public void Start(TimeSpan from)
    {
        var document = _caller.Prng.Chance(500) ? Documents.Job(key, _caller.Prng.Next(3_000)) : Documents.Batch(key, 2, 1_000);
        var id = WorkflowId.FromKey(Caller.Namespace, key, document.Definition, []);
        var submit = new SubmitCommand(id, Caller.Namespace, key, document.Definition, default, AckLevel.K);
        transcript.Expect(id, document);
        _caller.After(from, () => _caller.Repeat(Period, () => Act(submit)));
    }

    private bool Act(SubmitCommand submit)
    {
        if (cluster.IsHealed) return false;
        var job = transcript.Find(submit.Id);
        if (deletes && job is { HasEnded: true } && job != _deleted)
        {
            _deleted = job;
            _caller.Ask(new DeleteCommand(Caller.Namespace, submit.Id));
        }
        else
        {
            _caller.Ask(submit);
        }

        return true;
    }
}
