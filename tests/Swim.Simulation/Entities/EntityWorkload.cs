using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Simulation.Everything;
using Swim.Simulation.Methods;

namespace Swim.Simulation.Entities;

/// <summary>Draws entities, with their rivals, senders and operators. The cluster needs a <see cref="SuccessorLog"/>.</summary>
internal sealed class EntityWorkload(MethodLedger ledger, TimeSpan from, TimeSpan until)
{
    private const int FirstRunsMax = 5;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Caller _caller = new(ledger.Cluster, "entities");
    private int _keys;

    /// <summary>Unless it is zero, all entities are in this many buckets, the first ones.</summary>
    public int BucketCount { get; init; }

    /// <summary>True if operators delete runs manually.</summary>
    public bool Deletes { get; init; } = true;

    /// <summary>True if each chain counts as one piece of work.</summary>
    public bool AreFollowed { get; init; }

    private Prng Chance => _caller.Prng;

    /// <summary>Starts that many entities. The first one always has a key with the default rule.</summary>
    public IReadOnlyList<Entity> Start(int count)
    {
        List<Entity> entities = [.. Enumerable.Range(0, count).Select(index => new Entity(NextKey(), index > 0 && Chance.Chance(400)))];
        foreach (var entity in entities) Start(entity);
        return entities;
    }

    private string NextKey()
    {
        while (true)
        {
            var key = $"entity-{_keys++}";
            if (BucketCount == 0 || Buckets.BucketOf(WorkflowId.PlaceOf(Caller.Namespace, key)) < BucketCount) return key;
        }
    }

    private void Start(Entity entity)
    {
        var at = Chance.Between(from, from + ((until - from) / 4));
        for (var index = 0; index < 2; index++)
            new EntitySender(ledger, entity, $"{entity}/{index}", () => Submit(entity)) { MaySkipRuns = index == 0 }.Start(at);
        if (Chance.Chance(500)) _caller.After(Chance.Between(at, until), () => Submit(entity));
        new EntityOperator(ledger, entity) { Deletes = Deletes && Chance.Chance(600) }.Start(at, until);
    }

    // Each submission has different arguments, so those for one key are rivals.
    private void Submit(Entity entity)
    {
        if (ledger.Cluster.IsHealed || entity.Runs.Count(static run => run.Previous is null) == FirstRunsMax) return;
        var chain = $"{(AreFollowed ? EntityDocuments.FollowedPrefix : "")}{Chance.NextUInt64():x}";
        var input = EntityDocuments.InputOf(chain, failsPerMille: Chance.Chance(500) ? 0 : 50);
        var id = WorkflowId.FromKey(Caller.Namespace, entity.Key, EntityDocuments.OfRun, input);
        var terms = entity.IsReusable ? DrawTerms() : null;
        var submit = new SubmitCommand(terms?.AdjustId(id) ?? id, Caller.Namespace, entity.Key, EntityDocuments.OfRun, input, AckLevel.K);
        var run = new EntityRun(entity, submit with { Options = terms });
        entity.Runs.Add(run);
        _caller.After(TimeSpan.Zero, new MethodClient(ledger, run).Submit);
    }

    private SubmissionOptions DrawTerms() => new()
    {
        Policy = Chance.Chance(700) ? KeyPolicy.SkipWhileOpen : KeyPolicy.SkipUntilStarted,
        Call = new CallId(ledger.Cluster.TrueMs * CallId.UsPerMs, Chance.NextUInt64()),
    };
}
