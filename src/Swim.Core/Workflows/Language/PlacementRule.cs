namespace Swim.Core.Workflows;

/// <summary>Where a task runs, of the nodes that can run it.</summary>
public sealed record PlacementRule
{
    /// <summary>Anywhere.</summary>
    public static readonly PlacementRule Default = new();

    /// <summary>Tasks with the same key have the same home node; empty for none.</summary>
    public string Affinity { get; init; } = "";

    /// <summary>How far from its home it may run.</summary>
    public Locality Locality { get; init; } = Locality.Any;

    /// <summary>Which of equally near slots it gets.</summary>
    public Strategy Strategy { get; init; }

    /// <summary>Capabilities that it likes and does not need: words in ordinal order, separated by spaces.</summary>
    public string Prefer { get; init; } = "";

    /// <summary>What happens if it has no slot after <see cref="Wait"/>.</summary>
    public Fallback Fallback { get; init; }

    /// <summary>How long it waits for a slot, unless the fallback is to queue.</summary>
    public TimeSpan Wait { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>True where it has a home: that of its key, or else of its workflow.</summary>
    public bool HasHome => Affinity.Length > 0 || Locality != Locality.Any;
}

/// <summary>How far two nodes are apart, the nearest first.</summary>
public enum Locality : byte
{
    /// <summary>The same node.</summary>
    Node = 0,

    /// <summary>The same zone.</summary>
    Zone = 1,

    /// <summary>The same region.</summary>
    Region = 2,

    /// <summary>Anywhere.</summary>
    Any = 3,
}

/// <summary>An order of equally near slots.</summary>
public enum Strategy : byte
{
    /// <summary>By a hash of the task, in proportion to the weights of the nodes.</summary>
    Ring = 0,

    /// <summary>Where the largest part of the slots is free.</summary>
    LeastBusy = 1,

    /// <summary>Whose turn was longest ago.</summary>
    RoundRobin = 2,

    /// <summary>By chance, in proportion to the number of slots.</summary>
    Weighted = 3,

    /// <summary>By chance, all alike.</summary>
    Random = 4,

    /// <summary>Where the tool has been quicker and has failed less.</summary>
    Learned = 5,
}

/// <summary>What happens to a task that finds no slot.</summary>
public enum Fallback : byte
{
    /// <summary>It waits.</summary>
    Queue = 0,

    /// <summary>It fails.</summary>
    Reject = 1,

    /// <summary>The attempt fails, and the task's retry policy applies.</summary>
    Retry = 2,
}
