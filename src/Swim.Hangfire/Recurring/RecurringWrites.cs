using Swim.Hangfire.Jobs;
using Swim.Hangfire.Migration;
using Swim.Hangfire.Storage;

namespace Swim.Hangfire.Recurring;

/// <summary>Collects what one transaction writes to a recurring job, and applies it wherever that recurring job is stored.</summary>
internal sealed class RecurringWrites(SwimStorage storage, SwimConnection connection, string id)
{
    private readonly Dictionary<string, string> _own = [], _extra = [];
    private bool _isRemoved;

    /// <summary>Gets or sets the recurring job's score in Hangfire's set, which is in Unix seconds.</summary>
    public double? NextExecution { get; set; }

    private bool HasOnlyTimes => !RecurringHash.HasDefinition(_own) && (_own.Count > 0 || NextExecution is not null);

    // AddOrUpdate and TriggerJob do this.
    private bool ClearsError => _own.GetValueOrDefault(RecurringHash.Error) is "";

    private bool IsTrigger => _own.ContainsKey(RecurringHash.LastExecution) && NextExecution is not null;

    public void Set(string name, string value) => (RecurringHash.IsExtra(name) ? _extra : _own)[name] = value;

    public void Remove()
    {
        _isRemoved = true;
        _own.Clear();
        _extra.Clear();
    }

    /// <exception cref="UnsupportedException">The application has written a field that the adapter derives from the schedule.</exception>
    public void Check()
    {
        if (!HasOnlyTimes || IsTrigger || ClearsError || connection.OldRecurringJob(id) is not null) return;
        throw new UnsupportedException(
            $"changing the field '{_own.Keys.FirstOrDefault("NextExecution")}' of recurring job '{id}'",
            "Swim derives it from the schedule. Use AddOrUpdate or TriggerJob.");
    }

    /// <summary>Applies everything but the record of a trigger.</summary>
    /// <param name="unfinishedJob">The job that the same transaction changes to an unfinished state, if any.</param>
    public void Apply(string? unfinishedJob)
    {
        if (_isRemoved)
        {
            // An interrupted import can leave the job in both places.
            storage.Recurring.Remove(id);
            connection.TryChangeOldRecurringJob(id, old => OldStorage.RemoveRecurringJob(old, id));
        }

        if (RecurringHash.HasDefinition(_own) && !TryWriteToOld(_own, NextExecution))
        {
            var hash = connection.TakeLastRecurringJob(id) is { } current && !_isRemoved ? RecurringHash.Of(current) : [];
            foreach (var (name, value) in _own) hash[name] = value;
            storage.Recurring.Save(RecurringHash.Read(id, hash));
        }

        if (ClearsError) storage.Recurring.Errors.Clear(id);
        if (_extra.Count == 0 || connection.IsTrial || TryWriteToOld(_extra, null)) return;
        var isOwnJob = unfinishedJob is not null
            && OccurrenceHandler.RecurringIdOf(name => connection.GetJobParameter(unfinishedJob, name)) == id;
        storage.Recurring.SetFields(id, _extra, isOwnJob ? unfinishedJob : null);
        // The return to Hangfire may have copied the previous values in the meantime.
        if (storage.Old.HasOwnServer) TryWriteToOld(_extra, null);
    }

    /// <summary>Records the times that <c>TriggerJob</c> writes, once <paramref name="storedJobs"/> have been stored.</summary>
    public void RecordExecution(ICollection<string> storedJobs)
    {
        if (!HasOnlyTimes || TryWriteToOld(_own, NextExecution)) return;
        if (_own.GetValueOrDefault(RecurringHash.LastJobId) is { } triggered && storedJobs.Contains(triggered))
        {
            storage.Recurring.RecordTrigger(id, triggered);
        }
        else if (IsTrigger)
        {
            // A filter has cancelled the triggered job, perhaps because of an outdated field.
            storage.Recurring.Fields.ResetAbandoned(id, nextJob: null, storage.Jobs);
        }
    }

    // While the old storage has a recurring job, that version counts.
    private bool TryWriteToOld(Dictionary<string, string> fields, double? nextExecution) =>
        connection.TryChangeOldRecurringJob(id, old => OldStorage.UpdateRecurringJob(old, id, fields, nextExecution));
}
