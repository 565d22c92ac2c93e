using System.Collections.Concurrent;
using Hangfire.States;
using Microsoft.Extensions.Logging;
using Swim.Client;
using Swim.Client.Hosting;
using Swim.Hangfire.Jobs;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Recurring;

/// <summary>
/// Reads and changes recurring jobs. Applications add them before their host starts, when the cluster may not be available yet, so such
/// changes are held in memory until they can be saved.
/// </summary>
internal sealed class RecurringSchedules(SecureClient cluster, AllowList allowed, HangfireJobsOptions options, ILoggerFactory loggers)
    : IDisposable
{
    private readonly ScheduleStore _store = new(cluster, allowed, options);
    private readonly ILogger _log = loggers.CreateLogger(HangfireLog.Category);

    // The latest unsaved version of each recurring job, or null if it was removed.
    private readonly ConcurrentDictionary<string, RecurringEntry?> _held = new();

    // The unsaved extra fields of each recurring job. A dictionary is replaced instead of changed.
    private readonly ConcurrentDictionary<string, Dictionary<string, string>> _heldFields = new();

    // Writes are serialized, so that a held change can't overwrite a later one.
    private readonly Lock _writing = new();
    private volatile bool _hasStarted;

    // The error after which changes are held.
    private volatile SwimException? _outage;

    public ScheduleStore Store => _store;

    public RecurringFields Fields => field ??= new(new ClusterRecords(cluster), _log);

    public RecurringErrors Errors => field ??= new(new ClusterRecords(cluster));

    /// <summary>Why a held change was rejected, or null.</summary>
    public string? Rejection { get; private set; }

    public bool HasHeldChanges => !_held.IsEmpty || !_heldFields.IsEmpty;

    private RecurringSpellings Spellings => LazyInitializer.EnsureInitialized(ref field, () => new RecurringSpellings(_store));

    private HeldChangeGuard Guard => LazyInitializer.EnsureInitialized(ref field, () => new HeldChangeGuard(DropUnsaved));

    /// <exception cref="UnsupportedException">The startup code has removed an ID that exists only in another spelling.</exception>
    public void CheckRemovals()
    {
        if (Spellings.TakeMissedRemovals() is [var missed, ..]) throw missed.Error;
    }

    public void OnStarted()
    {
        _hasStarted = true;
        RejectMissedRemovals();
    }

    public RecurringEntry? Find(string id) => _held.TryGetValue(id, out var held) ? held : _store.Find(id);

    /// <summary>Returns a recurring job with its error, or null if it doesn't exist.</summary>
    public RecurringEntry? FindWithError(string id) => _held.TryGetValue(id, out var held) ? held
        : _store.Find(id) is { } found ? found with { Error = Errors.Find(found.Payload) ?? found.Error }
        : null;

    /// <summary>
    /// Reads a recurring job and its extra fields for <c>AddOrUpdate</c> or <c>TriggerJob</c>. While changes are held, it returns only what
    /// this process has added, so a caller that finds nothing and adds nothing must call <see cref="ConfirmMissing"/>.
    /// </summary>
    public (RecurringEntry? Entry, Dictionary<string, string> Fields) ReadForChange(string id)
    {
        if (!_hasStarted) Spellings.OnUsedAtStartup(id);
        var (entry, fields) = (_held.GetValueOrDefault(id), new Dictionary<string, string>());
        TryCall(() => fields = FieldsOf(id, entry = FindWithError(id)));
        return (entry, fields);
    }

    /// <summary>Throws if a recurring job that wasn't found may exist after all, or exists in another spelling.</summary>
    public void ConfirmMissing(string id)
    {
        if (IsRemovalHeld(id)) return;
        if (!_hasStarted && _outage is { } outage) throw outage;
        Spellings.RequireNoOther(id);
    }

    /// <summary>Returns the extra fields of a recurring job. <paramref name="owner"/> is what <see cref="Find"/> has returned.</summary>
    public Dictionary<string, string> FieldsOf(string id, RecurringEntry? owner)
    {
        var fields = IsRemovalHeld(id) ? [] : Fields.Read(id, _held.ContainsKey(id) ? _store.Find(id) : owner);
        foreach (var (name, value) in _heldFields.GetValueOrDefault(id) ?? []) fields[name] = value;
        return fields;
    }

    public string? FieldOf(string id, string name) =>
        _hasStarted && !HasHeldChanges ? Fields.Read(id, _store.Find(id), name) : FieldsOf(id, Find(id)).GetValueOrDefault(name);

    /// <summary>Writes extra fields, which a change of <paramref name="unfinishedJob"/> to an unfinished state may have set.</summary>
    public void SetFields(string id, Dictionary<string, string> fields, string? unfinishedJob)
    {
        // Filters write fields while jobs run, and must not wait for each other then.
        if (_hasStarted && !HasHeldChanges)
        {
            WriteFields(id, fields, unfinishedJob);
            return;
        }

        lock (_writing)
        {
            var all = new Dictionary<string, string>(_heldFields.GetValueOrDefault(id) ?? []);
            foreach (var (name, value) in fields) all[name] = value;
            RecurringFields.CheckLimits(id, all);
            Guard.Watch();
            if (!_held.ContainsKey(id) && TryCall(() => WriteFields(id, all, unfinishedJob))) _heldFields.TryRemove(id, out _);
            else _heldFields[id] = all;
        }
    }

    public List<string> ListIds() => [.. _store.ListIds().Union(_held.Keys).Where(id => !IsRemovalHeld(id))];

    public void Save(RecurringEntry entry)
    {
        allowed.Load(entry.Payload.Call);
        // Otherwise, every occurrence would fail instead of this call.
        Tools.CheckQueue(entry.Payload.Call.Queue ?? entry.Payload.Queue ?? EnqueuedState.DefaultQueue);
        Change(entry.Payload.Id, entry);
    }

    public void Remove(string id) => Change(id, null);

    /// <summary>Makes a job that <c>TriggerJob</c> has already stored the last run of its schedule.</summary>
    public void RecordTrigger(string id, string jobId)
    {
        try
        {
            _store.RecordTrigger(id, jobId);
        }
        catch (SwimException error)
        {
            // Throwing would tell the caller that the job doesn't run.
            HangfireLog.TriggerNotRecorded(_log, id, error);
        }
    }

    /// <exception cref="SwimException">The cluster is still unavailable.</exception>
    public void SaveHeldChanges()
    {
        // Removals come first, because they can free an ID for another spelling.
        foreach (var id in _held.Keys.Union(_heldFields.Keys).OrderByDescending(IsRemovalHeld))
        {
            lock (_writing)
            {
                try
                {
                    if (_held.TryGetValue(id, out var entry)) Write(id, entry, isFromStartup: true);
                    if (_heldFields.TryGetValue(id, out var fields)) WriteFields(id, fields, null);
                    _heldFields.TryRemove(id, out _);
                }
                catch (Exception rejected) when (rejected is SwimException { Retryable: false } or UnsupportedException)
                {
                    _held.TryRemove(id, out _);
                    _heldFields.TryRemove(id, out _);
                    Reject(id, rejected.Message);
                }
            }
        }

        RejectMissedRemovals();
    }

    public void Dispose() => Guard.Abandon();

    private bool DropUnsaved()
    {
        var earlier = Rejection;
        RejectMissedRemovals();
        foreach (var id in _held.Keys.Union(_heldFields.Keys)) Reject(id, "The application stopped first, or its host was never started.");
        _held.Clear();
        _heldFields.Clear();
        return Rejection != earlier;
    }

    private void RejectMissedRemovals()
    {
        foreach (var (id, error) in Spellings.TakeMissedRemovals()) Reject(id, error.Message);
    }

    private void Reject(string id, string reason)
    {
        Rejection = $"The change to recurring job '{id}' wasn't saved. {reason}";
        HangfireLog.ChangeLost(_log, id, reason);
    }

    private bool IsRemovalHeld(string id) => _held.TryGetValue(id, out var entry) && entry is null;

    private void Change(string id, RecurringEntry? entry)
    {
        lock (_writing)
        {
            Guard.Watch();
            if (entry is null) _heldFields.TryRemove(id, out _);
            if (!TryCall(() => Write(id, entry, isFromStartup: !_hasStarted))) _held[id] = entry;
        }
    }

    private void Write(string id, RecurringEntry? entry, bool isFromStartup)
    {
        if (entry is null) Delete(id, isFromStartup);
        else _store.Save(entry, Spellings.RequireNoOther);
        _held.TryRemove(id, out _);
    }

    private void Delete(string id, bool isFromStartup)
    {
        if (_store.Remove(id)) Spellings.OnRemoved(id);
        else if (isFromStartup) Spellings.OnRemovalMissedAtStartup(id);
        else Spellings.RequireNoOther(id);
        Fields.Remove(id);
        Errors.Clear(id);
    }

    private void WriteFields(string id, Dictionary<string, string> fields, string? unfinishedJob)
    {
        var owner = _store.Find(id);
        foreach (var (name, value) in fields) Fields.Write(id, owner, name, value, unfinishedJob);
    }

    // After one timeout, the remaining calls before startup don't wait again.
    private bool TryCall(Action call)
    {
        if (_outage is not null && !_hasStarted) return false;
        try
        {
            call();
            return true;
        }
        catch (SwimException outage) when (outage.Retryable && !_hasStarted)
        {
            _outage = outage;
            HangfireLog.ChangesHeld(_log, outage);
            return false;
        }
    }
}
