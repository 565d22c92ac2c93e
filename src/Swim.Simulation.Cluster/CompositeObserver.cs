using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Simulation.Workers;

namespace Swim.Simulation;

/// <summary>
/// Receives notifications about the events in a simulated cluster, typically to check a guarantee during a run. An observer must not change
/// the cluster. All methods have default implementations, so an observer implements only those that it needs. Nodes are identified by their
/// index.
/// </summary>
internal interface IObserver
{
    /// <summary>Called when a client sends a command.</summary>
    void OnCommandSent(Command command)
    {
    }

    /// <summary>Called when a client receives the reply to a command that it sent at the given time.</summary>
    void OnReplyReceived(Command command, TimeSpan sentAt, Reply reply)
    {
    }

    /// <summary>Called when a node starts an attempt of a built-in tool.</summary>
    void OnTaskStarted(int node, StartTask task)
    {
    }

    /// <summary>Called when an attempt of a built-in tool has finished.</summary>
    void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome)
    {
    }

    /// <summary>Called when a node sends a message to another node.</summary>
    void OnSent(int from, int to, PeerMessage message)
    {
    }

    /// <summary>Called when a node's process starts, after it has recovered its log up to <paramref name="position"/>.</summary>
    void OnRecovered(int node, long position)
    {
    }

    /// <summary>Called after a node has replayed its log into <paramref name="kernel"/>, which hasn't started yet.</summary>
    void OnLogOpened(int node, StateKernel kernel)
    {
    }

    /// <summary>Called just before a node's process ends. Its memory and disk are still intact.</summary>
    void OnCrashing(int node)
    {
    }

    /// <summary>Called when data on a stopped node's disk is corrupted.</summary>
    void OnDiskCorrupted(int node)
    {
    }

    /// <summary>Called when some of a node's history files were damaged.</summary>
    void OnHistoryDamaged(int node) => OnDiskCorrupted(node);

    /// <summary>Called after an operator has replaced the future timestamps on a stopped node's disk.</summary>
    void OnRestamped(int node)
    {
    }

    /// <summary>Called when a worker starts an attempt.</summary>
    void OnAssigned(SimAttempt attempt)
    {
    }

    /// <summary>Called when an attempt has finished in its worker.</summary>
    void OnFinished(SimAttempt attempt)
    {
    }

    /// <summary>Called when a worker is told to discard an attempt.</summary>
    void OnReleased(SimAttempt attempt)
    {
    }

    /// <summary>Called when a node that was removed from the cluster quarantines its log, and starts with an empty one.</summary>
    void OnLogQuarantined(int node)
    {
    }

    /// <summary>Called when a node is about to write a cell (a unit of replicated state), before it stores the cell.</summary>
    void OnWriting(int node, Cell cell, Now now)
    {
    }

    /// <summary>Called instead of <see cref="OnWriting"/> for a write that only gives a stored cell a new dot.</summary>
    void OnReissuing(Cell original, Cell copy)
    {
    }

    /// <summary>Called when a node passes a record to its log writer.</summary>
    void OnAppended(int node, ReadOnlyMemory<byte> record)
    {
    }

    /// <summary>Called when the given number of further log records have reached a node's disk.</summary>
    void OnSynced(int node, long records)
    {
    }

    /// <summary>Called when a node's core is told that its log is durable up to <paramref name="position"/>.</summary>
    void OnDurable(int node, long position)
    {
    }

    /// <summary>Called when a copy is made of the durable contents of a node's disk.</summary>
    void OnBackup(int node)
    {
    }

    /// <summary>Called when a stopped node's disk is replaced, either with an empty one or with its last backup.</summary>
    void OnDiskReplaced(int node, bool toBackup)
    {
    }
}

/// <summary>Forwards each notification to all registered observers, in the order in which they were added.</summary>
internal sealed class CompositeObserver : IObserver
{
    private readonly List<IObserver> _observers = [];

    /// <summary>Registers an observer.</summary>
    public void Add(IObserver observer) => _observers.Add(observer);

    /// <inheritdoc/>
    public void OnTaskStarted(int node, StartTask task) => _observers.ForEach(observer => observer.OnTaskStarted(node, task));

    /// <inheritdoc/>
    public void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome) =>
        _observers.ForEach(observer => observer.OnTaskEnded(node, task, outcome));

    /// <inheritdoc/>
    public void OnSent(int from, int to, PeerMessage message) => _observers.ForEach(observer => observer.OnSent(from, to, message));

    /// <inheritdoc/>
    public void OnRecovered(int node, long position) => _observers.ForEach(observer => observer.OnRecovered(node, position));

    /// <inheritdoc/>
    public void OnLogOpened(int node, StateKernel kernel) => _observers.ForEach(observer => observer.OnLogOpened(node, kernel));

    /// <inheritdoc/>
    public void OnCrashing(int node) => _observers.ForEach(observer => observer.OnCrashing(node));

    /// <inheritdoc/>
    public void OnDiskCorrupted(int node) => _observers.ForEach(observer => observer.OnDiskCorrupted(node));

    /// <inheritdoc/>
    public void OnHistoryDamaged(int node) => _observers.ForEach(observer => observer.OnHistoryDamaged(node));

    /// <inheritdoc/>
    public void OnRestamped(int node) => _observers.ForEach(observer => observer.OnRestamped(node));

    /// <inheritdoc/>
    public void OnAssigned(SimAttempt attempt) => _observers.ForEach(observer => observer.OnAssigned(attempt));

    /// <inheritdoc/>
    public void OnFinished(SimAttempt attempt) => _observers.ForEach(observer => observer.OnFinished(attempt));

    /// <inheritdoc/>
    public void OnReleased(SimAttempt attempt) => _observers.ForEach(observer => observer.OnReleased(attempt));

    /// <inheritdoc/>
    public void OnLogQuarantined(int node) => _observers.ForEach(observer => observer.OnLogQuarantined(node));

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now) => _observers.ForEach(observer => observer.OnWriting(node, cell, now));

    public void OnReissuing(Cell original, Cell copy) => _observers.ForEach(observer => observer.OnReissuing(original, copy));

    /// <inheritdoc/>
    public void OnAppended(int node, ReadOnlyMemory<byte> record) => _observers.ForEach(observer => observer.OnAppended(node, record));

    /// <inheritdoc/>
    public void OnSynced(int node, long records) => _observers.ForEach(observer => observer.OnSynced(node, records));

    /// <inheritdoc/>
    public void OnDurable(int node, long position) => _observers.ForEach(observer => observer.OnDurable(node, position));

    /// <inheritdoc/>
    public void OnBackup(int node) => _observers.ForEach(observer => observer.OnBackup(node));

    /// <inheritdoc/>
    public void OnDiskReplaced(int node, bool toBackup) => _observers.ForEach(observer => observer.OnDiskReplaced(node, toBackup));

    /// <summary>Returns the first observer of the given type.</summary>
    public T First<T>() => _observers.OfType<T>().First();

    /// <inheritdoc/>
    public void OnCommandSent(Command command) => _observers.ForEach(observer => observer.OnCommandSent(command));

    /// <inheritdoc/>
    public void OnReplyReceived(Command command, TimeSpan sentAt, Reply reply) =>
        _observers.ForEach(observer => observer.OnReplyReceived(command, sentAt, reply));
}
