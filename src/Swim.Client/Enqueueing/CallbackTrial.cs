using System.Runtime.ExceptionServices;
using Swim.Client.Jobs;

namespace Swim.Client.Enqueueing;

/// <summary>The outcome of running the <c>OnEnqueue</c> callbacks on a copy of a job, so that scopes can be compared.</summary>
internal sealed record CallbackTrial(Dictionary<string, string?> Headers, Exception? Error, Type? ScopedService)
{
    public static CallbackTrial Run(List<EnqueueCallback> callbacks, EnqueuedJob job, GuessedScope scope)
    {
        var copy = new EnqueuedJob { Name = job.Name, Key = job.Key, Namespace = job.Namespace, IsSchedule = job.IsSchedule };
        foreach (var header in job.Headers) copy.Headers.Add(header);
        try
        {
            callbacks.ForEach(callback => callback.Invoke(copy, scope));
            return new(new(copy.Headers), null, scope.ScopedService);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // A callback may throw anything in a scope without a tenant.
            return new([], error, scope.ScopedService);
        }
    }

    /// <summary>
    /// Returns whether the application has put anything into this scope that differs from the outer one. The other two trials are of empty
    /// scopes. A header that differs between those, such as a timestamp, proves nothing.
    /// </summary>
    public bool Overrides(CallbackTrial outer, CallbackTrial emptyBefore, CallbackTrial emptyAfter)
    {
        if (outer.Error is not null || Error?.Message != emptyBefore.Error?.Message) return true;
        return DifferencesFrom(emptyBefore).Except(emptyAfter.DifferencesFrom(emptyBefore)).Intersect(DifferencesFrom(outer)).Any();
    }

    public IEnumerable<string> DifferencesFrom(CallbackTrial other) =>
        Headers.Keys.Union(other.Headers.Keys).Where(name => Headers.GetValueOrDefault(name) != other.Headers.GetValueOrDefault(name));

    /// <summary>Gives the job these headers, or rethrows the callback's exception.</summary>
    public void ApplyTo(EnqueuedJob job)
    {
        if (Error is not null) ExceptionDispatchInfo.Throw(Error);
        job.Headers.Clear();
        foreach (var header in Headers) job.Headers.Add(header);
    }
}
