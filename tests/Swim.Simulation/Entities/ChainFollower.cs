using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Everything;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Entities;

/// <summary>
/// Waits for an entity's chains through the IDs of random runs, and adds continuations to those runs. It records each run for which it has
/// seen a success too early.
/// </summary>
internal sealed class ChainFollower(MethodLedger ledger, Entity entity)
{
    private const int ContinuationsMax = 6;
    private const int RedirectsMax = 100;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Caller _caller = new(ledger.Cluster, $"follower of {entity}");
    private int _continuations;

    /// <summary>The runs whose chains seemed to have succeeded although they hadn't, each with what was seen.</summary>
    public List<(EntityRun Run, string Seen)> Mistakes { get; } = [];

    /// <summary>The continuations that were unfinished when they were last read, with their parents.</summary>
    public SortedDictionary<WorkflowId, EntityRun> Waiting { get; } = [];

    private EntityRun AnyRun => entity.Runs[_caller.Prng.Next(entity.Runs.Count)];

    public static ChainFollower Start(MethodLedger ledger, Entity entity)
    {
        var follower = new ChainFollower(ledger, entity);
        follower._caller.Repeat(Second, follower.Act);
        return follower;
    }

    private static EntityRun LastOf(EntityRun run) => run.Successors is [var next, ..] ? LastOf(next) : run;

    // A first run that has lost its key to a rival passes its continuations on to that rival.
    private IEnumerable<EntityRun> LastRunsFor(EntityRun parent) => parent is { Previous: null, Successors: [] }
        ? entity.Runs.Where(static run => run.Successors.Count == 0)
        : [LastOf(parent)];

    private bool Act()
    {
        if (ledger.Cluster.IsHealed) return false;
        if (entity.Runs.Count == 0) return true;
        var run = _caller.Prng.Chance(500) ? entity.Runs[^1] : AnyRun;
        Wait(run, run.Id, redirects: 0);
        if (_continuations < ContinuationsMax && _caller.Prng.Chance(200)) AddContinuation(AnyRun);
        return true;
    }

    private void Wait(EntityRun run, WorkflowId id, int redirects) =>
        _caller.Ask(new GetCommand(Caller.Namespace, id, 2 * Second) { FollowsChain = true }, reply =>
        {
            if (reply is Refused { Successor: { } later } && redirects < RedirectsMax) Wait(run, later, redirects + 1);
            else if (reply is Refused { Successor: not null }) Mistakes.Add((run, "redirects endlessly"));
            else if (reply is Shown { View.State: WorkflowState.Succeeded })
                ExpectSuccess(run, [LastOf(run)], $"is shown as succeeded in {id}");
        });

    private void AddContinuation(EntityRun parent)
    {
        var definition = Documents.Job($"continuation {_continuations++} of {entity}").Definition;
        var options = new SubmissionOptions { After = parent.Id };
        var id = options.AdjustId(WorkflowId.FromRandom(_caller.Prng.NextUInt64(), definition, []));
        _caller.Ask(new SubmitCommand(id, Caller.Namespace, "", definition, default, AckLevel.K) { Options = options });
        var isOver = false;
        _caller.Repeat(2 * Second, () =>
        {
            if (!isOver) _caller.Ask(new GetCommand(Caller.Namespace, id, TimeSpan.Zero), OnRead);
            return !isOver;
        });

        void OnRead(Reply reply)
        {
            if (isOver) return;
            if (reply is Shown { View.State: WorkflowState.Succeeded })
                ExpectSuccess(parent, LastRunsFor(parent), $"has released its continuation {id}");
            if (reply is Shown { View.State: var state } && !state.IsTerminal())
            {
                Waiting[id] = parent;

                // A continuation of a failed chain waits for a manual retry, which doesn't come after the heal.
                if (ledger.Cluster.IsHealed && LastRunsFor(parent).Any(static run => run.View?.State == WorkflowState.Failed))
                    _caller.Ask(new CancelCommand(Caller.Namespace, id));
            }
            else if (reply is Shown or Refused { Reason: RefusalReason.NotFound })
            {
                Waiting.Remove(id);
                isOver = ledger.Cluster.IsHealed;
            }
        }
    }

    private void ExpectSuccess(EntityRun run, IEnumerable<EntityRun> lastRuns, string seen)
    {
        var ids = lastRuns.Select(static last => last.Id).ToHashSet();
        if (!ledger.Decisions.Any(made => ids.Contains(made.Run) && made is { End.Kind: CommandKind.Return, Continues: false }))
            Mistakes.Add((run, $"{seen}, although {LastOf(run)} hasn't returned"));
    }
}
