using Swim.Core.Contract;

namespace Swim.Core.Kernel;

/// <summary>
/// Holds outputs until the log position that they depend on is durable, and releases them in order. The outputs of a turn that wrote
/// nothing are held too, because they may reveal an earlier write that isn't durable yet.
/// </summary>
public sealed class HeldOutputs
{
    private readonly Queue<(long Position, Output Output)> _held = new();

    /// <summary>How many outputs wait.</summary>
    public int Count => _held.Count;

    /// <summary>The highest position known to be durable.</summary>
    public long Durable { get; private set; }

    /// <summary>Takes an output that may leave once <paramref name="position"/> is durable. Positions never go down.</summary>
    public void Hold(long position, Output output) => _held.Enqueue((position, output));

    /// <summary>Everything up to <paramref name="position"/> is durable now.</summary>
    public void OnPersisted(long position) => Durable = Math.Max(Durable, position);

    /// <summary>Removes and returns the matching outputs in order, whether or not they are durable.</summary>
    public List<Output> Withdraw(Predicate<Output> isWithdrawn)
    {
        var withdrawn = new List<Output>();
        for (var left = _held.Count; left > 0; left--)
        {
            var next = _held.Dequeue();
            if (isWithdrawn(next.Output)) withdrawn.Add(next.Output);
            else _held.Enqueue(next);
        }

        return withdrawn;
    }

    /// <summary>Takes out the next output that may leave, in the order of <see cref="Hold"/>.</summary>
    public bool TryRelease(out Output? output)
    {
        output = null;
        if (!_held.TryPeek(out var next) || next.Position > Durable) return false;
        output = _held.Dequeue().Output;
        return true;
    }
}
