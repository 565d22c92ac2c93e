using Swim.Core.Contract;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// The messages of one workflow method's run that a planner is delivering in one term. Messages to the same recipient form a lane, in
/// which each starts only after the previous one is stored. Nothing here is stored, and a new term starts from the run's cells.
/// </summary>
internal sealed class DeliveryQueue(Term term)
{
    // Limits how many lanes of one run are served at once, so that a large fan-out doesn't crowd out other runs.
    private const int UnstoredMax = 64;

    private readonly Dictionary<ulong, SortedSet<int>> _lanes = [];

    // The first steps of the lanes that aren't being served.
    private readonly SortedSet<int> _startable = [];
    private readonly Dictionary<int, PendingMessage> _started = [];
    private readonly SortedSet<(long DueTicks, int Step)> _due = [];

    public Term Term => term;

    /// <summary>The time at which <see cref="TakeDue"/> or <see cref="TakeStartable"/> will next return something, or null.</summary>
    public long? NextTicks => HasStartable ? long.MinValue : _due.Count > 0 ? _due.Min.DueTicks : null;

    private bool HasStartable => _startable.Count > 0 && _lanes.Count - _startable.Count < UnstoredMax;

    /// <summary>Adds a message, unless it has started. Messages must be added in the order of their steps.</summary>
    public void Add(Step step)
    {
        if (_started.ContainsKey(step.Number)) return;
        if (_lanes.TryGetValue(step.RecipientHash, out var lane)) lane.Add(step.Number);
        else if (_lanes.TryAdd(step.RecipientHash, [step.Number])) _startable.Add(step.Number);
    }

    public PendingMessage? Find(int step) => _started.GetValueOrDefault(step);

    /// <summary>Returns the step of a message that may start now, or null.</summary>
    public int? TakeStartable() => HasStartable && _startable.Min is var step && _startable.Remove(step) ? step : null;

    public PendingMessage Start(int step, Delivery delivery) => _started[step] = new PendingMessage(step, delivery);

    /// <summary>Returns a message that has a reply or whose delay has elapsed, or null.</summary>
    public PendingMessage? TakeDue(long nowTicks)
    {
        if (_due.Count == 0 || _due.Min.DueTicks > nowTicks) return null;
        var first = _due.Min;
        _due.Remove(first);
        return _started.GetValueOrDefault(first.Step);
    }

    public void Schedule(PendingMessage message, long dueTicks)
    {
        _due.Remove((message.DueTicks, message.Step));
        _due.Add((message.DueTicks = dueTicks, message.Step));
    }

    /// <summary>Returns true if a later message is waiting until this one is stored.</summary>
    public bool HasFollower(Step step) => _lanes.GetValueOrDefault(step.RecipientHash) is { Count: > 1 } lane && lane.Min == step.Number;

    /// <summary>Lets the next message to the same recipient start.</summary>
    public void ReleaseLane(Step step)
    {
        if (!_lanes.TryGetValue(step.RecipientHash, out var lane) || lane.Min != step.Number) return;
        lane.Remove(step.Number);
        if (lane.Count > 0) _startable.Add(lane.Min);
        else _lanes.Remove(step.RecipientHash);
    }

    public void Remove(Step step)
    {
        if (_started.Remove(step.Number, out var message)) _due.Remove((message.DueTicks, step.Number));
        ReleaseLane(step);
    }
}

/// <summary>A message whose delivery has started, with the state of its current command.</summary>
internal sealed class PendingMessage(int step, Delivery delivery)
{
    public int Step => step;

    public Delivery Delivery => delivery;

    /// <summary>The reply that hasn't been processed yet, or null.</summary>
    public Reply? Reply { get; set; }

    /// <summary>True from choosing the recipient's run until a quorum has confirmed that choice.</summary>
    public bool IsUnconfirmed { get; set; }

    /// <summary>True once the recipient has stored the request.</summary>
    public bool IsStored { get; set; }

    /// <summary>True if the current command waits long for the reply, so that it can be repeated without a delay.</summary>
    public bool IsLongPoll { get; set; }

    /// <summary>The number of tries that have failed in a row.</summary>
    public int Failures { get; set; }

    /// <summary>The time of the first of those failures. It is null if there are none, or if they have been reported.</summary>
    public long? FailingSinceTicks { get; set; }

    public long DueTicks { get; set; }
}
