using System.Collections.Concurrent;
using System.Transactions;
using Microsoft.Extensions.Logging;

namespace Swim.Client.Enqueueing;

/// <summary>
/// Logs warnings about enqueue calls that may not do what their author expects. Each kind of warning is logged once per subject, such as a
/// handler or flow.
/// </summary>
internal sealed partial class EnqueueWarnings(ILogger log)
{
    // Bounds the memory and the log, because the names of flows can be generated at run time.
    private const int SubjectsMax = 256;

    private readonly ConcurrentDictionary<(string Kind, string Subject), bool> _logged = new();
    private int _count;

    public void HeaderMissing(string name, string header, string reason)
    {
        if (IsFirst(header, name)) LogHeaderMissing(log, name, header, reason);
    }

    public void CallbacksSkipped()
    {
        if (IsFirst(nameof(CallbacksSkipped), "")) LogCallbacksSkipped(log);
    }

    public void ReportsMayRepeat(string name, string schedule)
    {
        if (IsFirst(nameof(ReportsMayRepeat), name)) LogReportsMayRepeat(log, name, schedule);
    }

    /// <summary>Warns if the caller is inside a <see cref="TransactionScope"/>.</summary>
    public void CheckTransaction(string name)
    {
        if (HasAmbientTransaction() && IsFirst(nameof(CheckTransaction), name)) LogTransactionIgnored(log, name);
    }

    /// <summary>Warns if the job key or the concurrency key can't be stored unchanged.</summary>
    public void CheckKeys(Submission submission)
    {
        var name = submission.Name ?? "a document";
        CheckKey("job key", name, submission.Request.IdempotencyKey);
        CheckKey("concurrency key", name, submission.Request.Job?.ConcurrencyKey);
    }

    /// <summary>Warns if a key can't be stored unchanged. Rejecting or escaping it would break the keys of stored jobs.</summary>
    public void CheckKey(string kind, string name, string? key)
    {
        if (!Utf16.IsWellFormed(key) && IsFirst(kind, name)) LogUnpairedSurrogate(log, kind, name);
    }

    private static bool HasAmbientTransaction()
    {
        try
        {
            return Transaction.Current is not null;
        }
        catch (InvalidOperationException)
        {
            // The getter throws between Complete() and Dispose(), when the commit can still fail.
            return true;
        }
    }

    /// <summary>
    /// A job key, concurrency key or event ID contains half of a surrogate pair, so it can
    /// <see href="docs/guide/job-keys.md#choose-a-key">collide with another</see>.
    /// </summary>
    [LoggerMessage(2068, LogLevel.Warning,
        "The {Kind} of {Name} contains half of a surrogate pair, which is stored as U+FFFD. Values that differ only in such characters "
        + "count as duplicates. Don't cut a string in the middle of a character, and encode binary data as Base64")]
    private static partial void LogUnpairedSurrogate(ILogger log, string kind, string name);

    /// <summary>Work was enqueued without an expected <see href="docs/guide/middleware.md">header</see>. The message says why.</summary>
    [LoggerMessage(2091, LogLevel.Warning, "Enqueued {Name} without the header '{Header}': {Reason}")]
    private static partial void LogHeaderMissing(ILogger log, string name, string header, string reason);

    /// <summary>
    /// A YAML or JSON workflow was submitted without headers. To run <c>OnEnqueue</c> for it, use <c>EnqueueScope.Begin</c>.
    /// </summary>
    [LoggerMessage(2092, LogLevel.Warning,
        "A YAML or JSON document was submitted without headers. To run OnEnqueue for it, wrap the call in "
        + "'using (EnqueueScope.Begin(services))'")]
    private static partial void LogCallbacksSkipped(ILogger log);

    /// <summary>
    /// A call inside a <c>TransactionScope</c> isn't part of the transaction, and takes effect even if the transaction rolls back. Use the
    /// <see href="docs/guide/outbox.md">outbox</see>, or make the call after the scope is disposed.
    /// </summary>
    [LoggerMessage(2093, LogLevel.Warning,
        "Sent {Name} from inside a TransactionScope. It takes effect immediately, even if the transaction rolls back. "
        + "Use the outbox (db.Enqueue, db.Cancel), or make the call after the scope is disposed")]
    private static partial void LogTransactionIgnored(ILogger log, string name);

    /// <summary>A failure handler set or triggered a schedule, which can cause an endless loop of reports. Enqueue a job instead.</summary>
    [LoggerMessage(2099, LogLevel.Warning,
        "{Name} set or ran the schedule '{Schedule}' while handling a failure report. Failed runs of a schedule are reported too, "
        + "which can cause an endless loop. Enqueue a job instead")]
    private static partial void LogReportsMayRepeat(ILogger log, string name, string schedule);

    private bool IsFirst(string kind, string subject) =>
        _count < SubjectsMax && !_logged.ContainsKey((kind, subject)) && _logged.TryAdd((kind, subject), true)
        && Interlocked.Increment(ref _count) <= SubjectsMax;
}
