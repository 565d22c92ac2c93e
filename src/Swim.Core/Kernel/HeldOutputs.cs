using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Core.Kernel;

/// <summary>
/// Holds outputs, such as replies and messages, until the log position that they depend on is durable, and then releases them in order.
/// Otherwise a crash could undo a write that a client or a peer already knows about. The outputs of an input that wrote nothing are held
/// too, because they may reveal an earlier write that isn't durable yet.
/// </summary>
internal sealed class HeldOutputs
{
    private readonly Queue<(long Position, Output Output)> _held = new();

    /// <summary>The number of outputs that are being held.</summary>
    public int Count => _held.Count;

    /// <summary>The highest position known to be durable.</summary>
    public long Durable { get; private set; }

    /// <summary>
    /// Holds an output until <paramref name="position"/> is durable. The positions of successive calls must not decrease.
    /// </summary>
    public void Hold(long position, Output output) => _held.Enqueue((position, output));

    /// <summary>Records that the log is durable up to <paramref name="position"/>.</summary>
    public void OnPersisted(long position) => Durable = Math.Max(Durable, position);

    /// <summary>Removes and returns the matching outputs in order, whether or not they are durable.</summary>
    public List<Output> Withdraw(Predicate<Output> isWithdrawn)
    {
        var withdrawn = new List<Output>();
        for (var remaining = _held.Count; remaining > 0; remaining--)
        {
            var next = _held.Dequeue();
            if (isWithdrawn(next.Output)) withdrawn.Add(next.Output);
            else _held.Enqueue(next);
        }

        return withdrawn;
    }

    /// <summary>
    /// Removes the next output whose position is durable, in the order of <see cref="Hold"/>. Returns false if there is none.
    /// </summary>
    public bool TryRelease(out Output? output)
    {
        output = null;
        if (!_held.TryPeek(out var next) || next.Position > Durable) return false;
        output = _held.Dequeue().Output;
        if (Assertions.Enabled)
        {
            Assertions.Check(
                _held.Count == 0 || _held.Peek().Position >= next.Position,
                "held outputs are released in the order of the log");
        }

        return true;
    }
}
