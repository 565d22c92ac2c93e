using Swim.Core.Cells;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Primitives;
using Swim.Simulation.Workers;

namespace Swim.Simulation;

/// <summary>Somebody who looks on and must not change anything: a checker of what happens on the way. Each looks at what it needs.</summary>
internal interface IObserver
{
    /// <summary>A client sends a command.</summary>
    void OnAsked(Command command)
    {
    }

    /// <summary>A client gets the answer to the command that it sent at that time.</summary>
    void OnAnswered(Command command, TimeSpan askedAt, Reply reply)
    {
    }

    /// <summary>A node begins an attempt.</summary>
    void OnTaskStarted(int node, StartTask task)
    {
    }

    /// <summary>An attempt ended on a node.</summary>
    void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome)
    {
    }

    /// <summary>A node sends a frame to another.</summary>
    void OnSent(int from, int to, PeerMessage message)
    {
    }

    /// <summary>A node's life begins; its log gave the records up to <paramref name="position"/>.</summary>
    void OnRecovered(int node, long position)
    {
    }

    /// <summary>A node has replayed its log into <paramref name="kernel"/>, which has not started yet.</summary>
    void OnLogOpened(int node, StateKernel kernel)
    {
    }

    /// <summary>A node's process is about to end. Its memory and disk are still intact.</summary>
    void OnCrashing(int node)
    {
    }

    /// <summary>What lies on a node's disk, which is down, has changed by itself.</summary>
    void OnDecayed(int node)
    {
    }

    /// <summary>Some of a node's history files were damaged.</summary>
    void OnHistoryDamaged(int node) => OnDecayed(node);

    /// <summary>An operator has replaced the future timestamps on a node's disk. The node is down.</summary>
    void OnRestamped(int node)
    {
    }

    /// <summary>A worker begins an attempt.</summary>
    void OnAssigned(SimAttempt attempt)
    {
    }

    /// <summary>An attempt ended in its worker.</summary>
    void OnFinished(SimAttempt attempt)
    {
    }

    /// <summary>A worker is told to forget an attempt.</summary>
    void OnReleased(SimAttempt attempt)
    {
    }

    /// <summary>A node puts its log aside, since it was removed, and begins with an empty one.</summary>
    void OnBeganAnew(int node)
    {
    }

    /// <summary>A node has decided to write a cell, and does not hold it yet.</summary>
    void OnWriting(int node, Cell cell, Now now)
    {
    }

    /// <summary>A node hands a record to its log.</summary>
    void OnAppended(int node, ReadOnlyMemory<byte> record)
    {
    }

    /// <summary>The next so many records of a node's log are on its disk now.</summary>
    void OnSynced(int node, long records)
    {
    }

    /// <summary>A node is told that its log is durable up to <paramref name="position"/>.</summary>
    void OnDurable(int node, long position)
    {
    }

    /// <summary>A copy is made of what is durable on a node's disk.</summary>
    void OnBackup(int node)
    {
    }

    /// <summary>A node, which is down, has another disk: an empty one, or one with what the last backup found.</summary>
    void OnDiskSetBack(int node, bool toBackup)
    {
    }
}

/// <summary>All that look on, in the order in which they came.</summary>
internal sealed class Observers : IObserver
{
    private readonly List<IObserver> _all = [];

    /// <summary>One more looks on.</summary>
    public void Add(IObserver observer) => _all.Add(observer);

    /// <inheritdoc/>
    public void OnTaskStarted(int node, StartTask task) => _all.ForEach(observer => observer.OnTaskStarted(node, task));

    /// <inheritdoc/>
    public void OnTaskEnded(int node, StartTask task, AttemptOutcome outcome) => _all.ForEach(observer => observer.OnTaskEnded(node, task, outcome));

    /// <inheritdoc/>
    public void OnSent(int from, int to, PeerMessage message) => _all.ForEach(observer => observer.OnSent(from, to, message));

    /// <inheritdoc/>
    public void OnRecovered(int node, long position) => _all.ForEach(observer => observer.OnRecovered(node, position));

    /// <inheritdoc/>
    public void OnLogOpened(int node, StateKernel kernel) => _all.ForEach(observer => observer.OnLogOpened(node, kernel));

    /// <inheritdoc/>
    public void OnCrashing(int node) => _all.ForEach(observer => observer.OnCrashing(node));

    /// <inheritdoc/>
    public void OnDecayed(int node) => _all.ForEach(observer => observer.OnDecayed(node));

    /// <inheritdoc/>
    public void OnHistoryDamaged(int node) => _all.ForEach(observer => observer.OnHistoryDamaged(node));

    /// <inheritdoc/>
    public void OnRestamped(int node) => _all.ForEach(observer => observer.OnRestamped(node));

    /// <inheritdoc/>
    public void OnAssigned(SimAttempt attempt) => _all.ForEach(observer => observer.OnAssigned(attempt));

    /// <inheritdoc/>
    public void OnFinished(SimAttempt attempt) => _all.ForEach(observer => observer.OnFinished(attempt));

    /// <inheritdoc/>
    public void OnReleased(SimAttempt attempt) => _all.ForEach(observer => observer.OnReleased(attempt));

    /// <inheritdoc/>
    public void OnBeganAnew(int node) => _all.ForEach(observer => observer.OnBeganAnew(node));

    /// <inheritdoc/>
    public void OnWriting(int node, Cell cell, Now now) => _all.ForEach(observer => observer.OnWriting(node, cell, now));

    /// <inheritdoc/>
    public void OnAppended(int node, ReadOnlyMemory<byte> record) => _all.ForEach(observer => observer.OnAppended(node, record));

    /// <inheritdoc/>
    public void OnSynced(int node, long records) => _all.ForEach(observer => observer.OnSynced(node, records));

    /// <inheritdoc/>
    public void OnDurable(int node, long position) => _all.ForEach(observer => observer.OnDurable(node, position));

    /// <inheritdoc/>
    public void OnBackup(int node) => _all.ForEach(observer => observer.OnBackup(node));

    /// <inheritdoc/>
    public void OnDiskSetBack(int node, bool toBackup) => _all.ForEach(observer => observer.OnDiskSetBack(node, toBackup));

    /// <summary>The first observer of that type.</summary>
    public T First<T>() => _all.OfType<T>().First();

    /// <inheritdoc/>
    public void OnAsked(Command command) => _all.ForEach(observer => observer.OnAsked(command));

    /// <inheritdoc/>
    public void OnAnswered(Command command, TimeSpan askedAt, Reply reply) =>
        _all.ForEach(observer => observer.OnAnswered(command, askedAt, reply));
}
