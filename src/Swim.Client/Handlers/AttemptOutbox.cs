using System.Diagnostics;
using Swim.Client.Buffers;
using Swim.Client.Syntax;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client.Handlers;

/// <summary>
/// Buffers the messages that a running attempt has for its node: log entries, progress, checkpoints and the outcome. Only the latest
/// message of each kind and the tail of the log are kept, so a handler never waits and memory is bounded. This class is thread-safe, and is
/// unrelated to the EF Core outbox.
/// </summary>
/// <param name="token">The token by which the node identifies the attempt.</param>
/// <param name="wake">Called when there are messages to <see cref="Take"/>.</param>
internal sealed class AttemptOutbox(string token, Action<AttemptOutbox> wake)
{
    private const int TextLengthMax = 8 * 1024;
    private const int LogLengthMax = 80 * 1024;
    private const int EntryOverhead = 16;

    /// <summary>The minimum time between two sends of log entries or progress.</summary>
    private static readonly TimeSpan SendInterval = TimeSpan.FromMilliseconds(20);

    private readonly Lock _lock = new();
    private readonly Queue<AttemptLog> _log = new();

    // The latest message of each kind, with the outcome last. Sent messages are kept, so that they can be sent again after a reconnect.
    private readonly List<(WorkerMessage Message, bool IsSent)> _latest = new(1);
    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private WorkerMessage? _outcome;
    private TaskCompletionSource<JournalPage>? _pendingPage;
    private TimeSpan _nextSendTime;
    private TimeSpan _progressAt;
    private double _extendedToMs;
    private int _logLength;
    private long _droppedEntries;
    private bool _isWakeScheduled;

    /// <summary>Gets a function that reads the journal directly if there is no connection, as in a test cluster.</summary>
    public Func<ReadJournal, Task<JournalPage>>? Journal { get; init; }

    /// <summary>Gets or sets the code with which the node cancelled the attempt. Set it before cancelling the token.</summary>
    public string? CancelReason { get; set; }

    public bool RanOutOfMemory { get; set; }

    /// <summary>Gets or sets the mask for the attempt's text, or null if the attempt has no sensitive arguments.</summary>
    public SensitiveMask? Mask { get; set; }

    /// <summary>
    /// Gets the lease that accounts for the result's memory until the node has stored the result. It is null in a test cluster.
    /// </summary>
    public BufferLease? Result { get; init; }

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_startedAt);

    public TimeSpan SinceProgress => Elapsed - _progressAt;

    /// <summary>
    /// Truncates text to the length that a node reads. An oversized message would close the stream that all attempts share.
    /// </summary>
    public static string Truncate(string text) => text.Length <= TextLengthMax ? text : text[..TextLengthMax];

    /// <summary>
    /// Masks text, and then truncates it. The node masks it too, except during a rolling upgrade, when a 0.7.0 node may store it.
    /// </summary>
    public string Visible(string text) => Truncate(Mask?.HideInText(text) ?? text);

    public void Progress(double fraction, string message) =>
        PutProgress(new WorkerMessage { Progress = new AttemptProgress { Fraction = fraction, Message = Visible(message) } });

    public void Checkpoint(string json) => PutProgress(new WorkerMessage { CheckpointJson = json });

    public void Extend(TimeSpan time)
    {
        lock (_lock)
        {
            _extendedToMs = Math.Max(_extendedToMs, Elapsed.TotalMilliseconds + time.TotalMilliseconds);

            // This is a placeholder. `Complete` fills in the remaining time when the message is sent.
            PutProgress(new WorkerMessage { ExtendMs = 0 });
        }
    }

    public void Log(string level, string text)
    {
        var entry = new AttemptLog { Level = level, Text = Visible(text) };
        lock (_lock)
        {
            if (_outcome is not null) return;
            _log.Enqueue(entry);
            _logLength += EntryOverhead + entry.Text.Length;
            for (; _logLength > LogLengthMax; _droppedEntries++) _logLength -= EntryOverhead + _log.Dequeue().Text.Length;
            WakeSoon();
        }
    }

    /// <summary>Requests a page of the run's journal. The request is repeated on each new connection until there is a response.</summary>
    public Task<JournalPage> ReadJournalAsync(ReadJournal read)
    {
        if (Journal is not null) return Journal(read);
        var page = new TaskCompletionSource<JournalPage>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            _pendingPage = page;
            Put(new WorkerMessage { ReadJournal = read });
        }

        wake(this);
        return page.Task;
    }

    public void OnJournal(JournalPage page)
    {
        lock (_lock)
        {
            _latest.RemoveAll(static latest => latest.Message.ReadJournal is not null);
            _pendingPage?.SetResult(page);
            _pendingPage = null;
        }
    }

    /// <summary>Queues the attempt's outcome. Later log entries and progress are ignored.</summary>
    public void End(WorkerMessage outcome)
    {
        lock (_lock) Put(_outcome = outcome);
        wake(this);
    }

    /// <summary>Queues the latest messages again for a new connection, whose node knows nothing about the attempt.</summary>
    public void ResendAll()
    {
        lock (_lock) MarkAll(isSent: false);
        wake(this);
    }

    /// <summary>Returns the unsent messages, with the outcome last, and marks them as sent.</summary>
    public List<WorkerMessage> Take()
    {
        lock (_lock)
        {
            List<WorkerMessage> messages = _log.Count > 0 || _droppedEntries > 0 ? [.. TakeLog()] : new(_latest.Count);
            foreach (var (message, isSent) in _latest)
            {
                if (!isSent) messages.Add(message);
            }

            MarkAll(isSent: true);
            (_isWakeScheduled, _nextSendTime) = (false, Elapsed + SendInterval);
            foreach (var message in messages) Complete(message);
            return messages;
        }
    }

    private void Complete(WorkerMessage message)
    {
        message.Token = token;
        if (message.HasExtendMs) message.ExtendMs = (long)Math.Max(0, _extendedToMs - Elapsed.TotalMilliseconds);
    }

    private IEnumerable<WorkerMessage> TakeLog()
    {
        if (_droppedEntries > 0)
            yield return new WorkerMessage { Log = new AttemptLog { Level = "warn", Text = $"{_droppedEntries} entries were dropped." } };
        while (_log.TryDequeue(out var entry)) yield return new WorkerMessage { Log = entry };
        (_logLength, _droppedEntries) = (0, 0);
    }

    private void MarkAll(bool isSent)
    {
        for (var index = 0; index < _latest.Count; index++) _latest[index] = (_latest[index].Message, isSent);
    }

    private void Put(WorkerMessage message)
    {
        var index = 0;
        while (index < _latest.Count && _latest[index].Message.KindCase != message.KindCase) index++;
        if (index == _latest.Count) _latest.Add((message, false));
        else _latest[index] = (message, false);
    }

    private void PutProgress(WorkerMessage message)
    {
        lock (_lock)
        {
            if (_outcome is not null) return;
            _progressAt = Elapsed;
            Put(message);
            WakeSoon();
        }
    }

    private void WakeSoon()
    {
        if (_isWakeScheduled) return;
        _isWakeScheduled = true;
        _ = WakeAsync(_nextSendTime - Elapsed);
    }

    private async Task WakeAsync(TimeSpan after)
    {
        if (after > TimeSpan.Zero) await Task.Delay(after).ConfigureAwait(false);
        wake(this);
    }
}
