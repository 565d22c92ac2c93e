namespace Swim.Core.Workflows;

/// <summary>A task's <c>placement</c> settings, which choose among the nodes that are able to run it.</summary>
internal sealed record PlacementRule
{
    /// <summary>The settings that allow any node.</summary>
    public static readonly PlacementRule Default = new();

    /// <summary>
    /// A key that gives all tasks that share it the same preferred node, called their home node. It is empty if there is none.
    /// </summary>
    public string Affinity { get; init; } = "";

    /// <summary>How far from its home node the task may run.</summary>
    public Locality Locality { get; init; } = Locality.Any;

    /// <summary>How to choose among slots that are equally near.</summary>
    public Strategy Strategy { get; init; }

    /// <summary>The capabilities that the task prefers but doesn't need, in ordinal order and separated by spaces.</summary>
    public string Prefer { get; init; } = "";

    /// <summary>What happens if the task has no slot after <see cref="Wait"/>.</summary>
    public Fallback Fallback { get; init; }

    /// <summary>How long the task waits for a slot, unless the fallback is to stay in the queue.</summary>
    public TimeSpan Wait { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>True if the task has a home node. The affinity key determines that node, or the workflow does if there is no key.</summary>
    public bool HasHome => Affinity.Length > 0 || Locality != Locality.Any;
}

/// <summary>The distance between two nodes, from nearest to farthest.</summary>
internal enum Locality : byte
{
    /// <summary>The same node.</summary>
    Node = 0,

    /// <summary>The same zone.</summary>
    Zone = 1,

    /// <summary>The same region.</summary>
    Region = 2,

    /// <summary>Any distance.</summary>
    Any = 3,
}

/// <summary>The ways to choose among slots that are equally near.</summary>
internal enum Strategy : byte
{
    /// <summary>Chooses by a hash of the task, in proportion to the nodes' weights.</summary>
    Ring = 0,

    /// <summary>Chooses the candidate with the largest share of free slots.</summary>
    LeastBusy = 1,

    /// <summary>Chooses the candidate that was used least recently.</summary>
    RoundRobin = 2,

    /// <summary>Chooses at random, in proportion to the number of slots.</summary>
    Weighted = 3,

    /// <summary>Chooses at random, with equal probability.</summary>
    Random = 4,

    /// <summary>Chooses the candidate on which the tool has been faster and has failed less.</summary>
    Learned = 5,
}

/// <summary>What happens to a task that finds no slot.</summary>
internal enum Fallback : byte
{
    /// <summary>The task keeps waiting.</summary>
    Queue = 0,

    /// <summary>The task fails.</summary>
    Reject = 1,

    /// <summary>The attempt fails, and the task's retry policy applies.</summary>
    Retry = 2,
}
