using Swim.Core.Primitives;
using Swim.Core.State;

namespace Swim.Core.Replication;

/// <summary>One exchange of a bucket's writes with its home owners. All decisions that wait for it share it.</summary>
internal sealed class QuorumCheck(int bucket, long serial)
{
    public int Bucket => bucket;

    public long Serial => serial;

    /// <summary>This node's writes when the check was first sent. It is null until then, and more decisions can join.</summary>
    public DotContext? Writes { get; set; }

    /// <summary>The owners that have answered, whether or not this node has their writes yet.</summary>
    public Dictionary<NodeId, CheckAnswer> Answers { get; } = [];

    /// <summary>True if the check continues after a majority, until every home owner has answered.</summary>
    public bool NeedsAll { get; set; }

    /// <summary>
    /// When the check passed, or null. From then on, a majority has <see cref="Writes"/>, and this node has everything that they had.
    /// </summary>
    public long? PassedTicks { get; set; }

    /// <summary>The parties that are told when the check passes, and about each further answer.</summary>
    public List<ICheckWaiter> Waiters { get; } = [];

    public long FirstSentTicks { get; set; }

    public long NextSendTicks { get; set; }

    /// <summary>Returns true if the owner has <see cref="Writes"/>, and this node has everything that the owner had at that time.</summary>
    public bool IsConfirmedBy(NodeId owner) => Answers.TryGetValue(owner, out var answer) && answer.MissingWrites is null;
}

/// <summary>An owner's answer. <c>MissingWrites</c> holds the owner's writes until this node has them all, and is then null.</summary>
internal readonly record struct CheckAnswer(DotContext? MissingWrites, bool HasCaughtUp, bool CannotCatchUp);

/// <summary>A party that waits for a <see cref="QuorumCheck"/>.</summary>
internal interface ICheckWaiter
{
    /// <summary>False once the result is no longer needed. A check without waiting parties is dropped.</summary>
    bool IsWaiting { get; }

    void OnCheckAdvanced();
}
