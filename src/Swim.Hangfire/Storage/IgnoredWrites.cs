using Microsoft.Extensions.Logging;

namespace Swim.Hangfire.Storage;

/// <summary>
/// Warns once about each kind of write that the adapter can't apply, but that doesn't change what a job does. All other such writes throw.
/// </summary>
internal sealed class IgnoredWrites(ILogger log)
{
    private const int RememberedMax = 1_000;

    private readonly HashSet<string> _logged = [];

    public void OnExpiration()
    {
        if (IsFirst("expiration")) StorageLog.ExpirationIgnored(log);
    }

    public void OnParameters(IEnumerable<string> names)
    {
        foreach (var name in PendingParameters.SetByFilters(names).Where(name => IsFirst($"parameter {name}")))
            StorageLog.ParameterIgnored(log, name);
    }

    public void OnQueue(string elected, string kept)
    {
        if (IsFirst($"queue {elected} {kept}")) StorageLog.QueueKept(log, elected, kept);
    }

    private bool IsFirst(string write)
    {
        lock (_logged)
        {
            if (_logged.Contains(write)) return false;
            if (_logged.Count == RememberedMax) _logged.Clear();
            return _logged.Add(write);
        }
    }
}
