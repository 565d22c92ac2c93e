using System.Collections.Concurrent;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Swim.Client.Hosting;

namespace Swim.Client.Jobs;

/// <summary>Represents a call that sets a schedule or, if <paramref name="Request"/> is null, removes it.</summary>
internal sealed record ScheduleChange(string Name, V1.CreateScheduleRequest? Request, Func<CancellationToken, Task> SaveAsync);

/// <summary>Holds the schedule changes that an application makes before its node has started, and saves them in order afterward.</summary>
/// <param name="isBeforeStartup">Returns true until the node begins to start.</param>
/// <param name="findError">Returns why a node would reject a schedule, or null.</param>
/// <param name="log">The log for schedules.</param>
internal sealed class EarlySchedules(Func<bool> isBeforeStartup, Func<V1.CreateScheduleRequest, string?> findError, ILogger log)
    : IDisposable
{
    private const int CountMax = 100_000;

    // The cluster may become available only after this instance has started, as in a rollout that starts one instance at a time.
    private static readonly TimeSpan StartupTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentQueue<ScheduleChange> _pending = new();
    private readonly SemaphoreSlim _saving = new(1);
    private volatile Exception? _rejection;
    private volatile string? _outage;

    /// <summary>Occurs when a change has been held.</summary>
    public event Action? Held;

    /// <summary>Gets the reason why a change was rejected or is still unsaved, or null.</summary>
    public string? Problem => _rejection?.Message ?? (_pending.IsEmpty ? null : _outage);

    private HeldChangeGuard Guard => LazyInitializer.EnsureInitialized(ref field, () => new HeldChangeGuard(DropPending));

    /// <summary>Makes a call now if possible. Otherwise, holds the change for startup and returns the default value.</summary>
    public async Task<T?> CallOrHoldAsync<T>(Func<Task<T>> callAsync, ScheduleChange change, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        if (!isBeforeStartup())
        {
            // A held change must not overwrite a later one.
            await SaveAsync(cancel).ConfigureAwait(false);
            return await callAsync().ConfigureAwait(false);
        }

        try
        {
            // Try the call first. A tool that never starts its host, such as a migration, reaches the nodes of the running application this
            // way.
            if (_pending.IsEmpty) return await callAsync().ConfigureAwait(false);
        }
        catch (SwimException failure) when (failure.Retryable)
        {
            ScheduleLog.HeldForStartup(log, change.Name);
        }

        Hold(change);
        return default;
    }

    /// <summary>Saves the held changes. If the cluster is unavailable or slow, the rest is left to <see cref="ScheduleKeeper"/>.</summary>
    /// <exception cref="InvalidOperationException">The cluster rejected a change.</exception>
    public async Task SaveAtStartupAsync(CancellationToken cancel)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        timeout.CancelAfter(StartupTimeout);
        try
        {
            await TrySaveAsync(timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            ReportOutage($"Saving took longer than {StartupTimeout.TotalSeconds} seconds.");
        }

        if (_rejection is { } rejection) throw rejection;
    }

    /// <summary>Returns false if changes are left because of a transient failure.</summary>
    public async Task<bool> TrySaveAsync(CancellationToken cancel)
    {
        try
        {
            await SaveAsync(cancel).ConfigureAwait(false);
            return true;
        }
        catch (SwimException failure)
        {
            ReportOutage(failure.Message);
            return false;
        }
    }

    /// <summary>Drops the changes that are still held, and fails the process if there are any.</summary>
    public void Abandon() => Guard.Abandon();

    public void Dispose() => Abandon();

    private bool DropPending()
    {
        var hasChanges = !_pending.IsEmpty;
        while (_pending.TryDequeue(out var change))
            ScheduleLog.NotSaved(log, change.Name, "The application stopped first, or its host was never started.");
        return hasChanges;
    }

    private void Hold(ScheduleChange change)
    {
        if (change.Request is { } request && findError(request) is { } error)
            throw new SwimException(StatusCode.InvalidArgument, "INVALID_ARGUMENT", error, retryable: false);
        if (_pending.Count >= CountMax)
            throw new InvalidOperationException($"Only {CountMax} schedule changes can wait for startup. Make them in a hosted service.");
        _pending.Enqueue(change);
        Guard.Watch();
        Held?.Invoke();
    }

    private async Task SaveAsync(CancellationToken cancel)
    {
        if (_pending.IsEmpty) return;
        await _saving.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            while (_pending.TryPeek(out var change))
            {
                await SaveOrRejectAsync(change, cancel).ConfigureAwait(false);
                _pending.TryDequeue(out _);
            }
        }
        finally
        {
            _saving.Release();
        }
    }

    private async Task SaveOrRejectAsync(ScheduleChange change, CancellationToken cancel)
    {
        try
        {
            await change.SaveAsync(cancel).ConfigureAwait(false);
        }
        catch (Exception error) when (error is SwimException { Retryable: false } or ArgumentException)
        {
            ScheduleLog.NotSaved(log, change.Name, error.Message);
            _rejection ??= new InvalidOperationException(
                $"The schedule '{change.Name}' was set or removed before startup, and the change was rejected. {error.Message}", error);
        }
    }

    private void ReportOutage(string reason)
    {
        var outage = $"Schedule changes from before startup aren't saved yet. {reason}";
        if (outage != _outage) ScheduleLog.SavingDelayed(log, _pending.Count, reason);
        _outage = outage;
    }
}
