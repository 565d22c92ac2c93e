using System.Diagnostics;
using Swim.Client.Buffers;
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
    private const int EntryLength = 16;

    /// <summary>The minimum time between two sends of log entries or progress.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly Lock _lock = new();
    private readonly Queue<AttemptLog> _log = new();

    // The latest message of each kind, with the outcome last. Sent messages are kept, so that they can be sent again after a reconnect.
    private readonly List<(WorkerMessage Message, bool IsSent)> _latest = new(1);
    private readonly long _begun = Stopwatch.GetTimestamp();
    private WorkerMessage? _end;
    private TaskCompletionSource<JournalPage>? _page;
    private TimeSpan _quietUntil;
    private TimeSpan _progressAt;
    private double _extendedToMs;
    private int _logLength;
    private long _dropped;
    private bool _isAwake;

    /// <summary>Gets a function that reads the journal directly if there is no connection, as in a test cluster.</summary>
    public Func<ReadJournal, Task<JournalPage>>? Journal { get; init; }

    /// <summary>Gets or sets the code with which the node cancelled the attempt. Set it before cancelling the token.</summary>
    public string? CancelReason { get; set; }

    public bool RanOutOfMemory { get; set; }

    /// <summary>
    /// Gets the lease that accounts for the result's memory until the node has stored the result. It is null in a test cluster.
    /// </summary>
    public BufferLease? Result { get; init; }

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_begun);

    public TimeSpan SinceProgress => Elapsed - _progressAt;

    /// <summary>
    /// Truncates text to the length that a node reads. An oversized message would close the stream that all attempts share.
    /// </summary>
    public static string Cut(string text) => text.Length <= TextLengthMax ? text : text[..TextLengthMax];

    public void Progress(double fraction, string message) =>
        Keep(new WorkerMessage { Progress = new AttemptProgress { Fraction = fraction, Message = Cut(message) } });

    public void Checkpoint(string json) => Keep(new WorkerMessage { CheckpointJson = json });

    public void Extend(TimeSpan time)
    {
        lock (_lock)
        {
            _extendedToMs = Math.Max(_extendedToMs, Elapsed.TotalMilliseconds + time.TotalMilliseconds);

            // This is a placeholder. `Complete` fills in the remaining time when the message is sent.
            Keep(new WorkerMessage { ExtendMs = 0 });
        }
    }

    public void Log(string level, string text)
    {
        var entry = new AttemptLog { Level = level, Text = Cut(text) };
        lock (_lock)
        {
            if (_end is not null) return;
            _log.Enqueue(entry);
            _logLength += EntryLength + entry.Text.Length;
            for (; _logLength > LogLengthMax; _dropped++) _logLength -= EntryLength + _log.Dequeue().Text.Length;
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
            _page = page;
            Put(new WorkerMessage { ReadJournal = read });
        }

        wake(this);
        return page.Task;
    }

    public void OnJournal(JournalPage page)
    {
        lock (_lock)
        {
            _latest.RemoveAll(static one => one.Message.ReadJournal is not null);
            _page?.SetResult(page);
            _page = null;
        }
    }

    /// <summary>Queues the attempt's outcome. Later log entries and progress are ignored.</summary>
    public void End(WorkerMessage end)
    {
        lock (_lock) Put(_end = end);
        wake(this);
    }

    /// <summary>Queues the latest messages again for a new connection, whose node knows nothing about the attempt.</summary>
    public void Repeat()
    {
        lock (_lock) MarkAll(isSent: false);
        wake(this);
    }

    /// <summary>Returns the unsent messages, with the outcome last, and marks them as sent.</summary>
    public List<WorkerMessage> Take()
    {
        lock (_lock)
        {
            List<WorkerMessage> messages = _log.Count > 0 || _dropped > 0 ? [.. TakeLog()] : new(_latest.Count);
            foreach (var (message, isSent) in _latest)
            {
                if (!isSent) messages.Add(message);
            }

            MarkAll(isSent: true);
            (_isAwake, _quietUntil) = (false, Elapsed + Pause);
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
        if (_dropped > 0)
            yield return new WorkerMessage { Log = new AttemptLog { Level = "warn", Text = $"{_dropped} entries were dropped." } };
        while (_log.TryDequeue(out var entry)) yield return new WorkerMessage { Log = entry };
        (_logLength, _dropped) = (0, 0);
    }

    private void MarkAll(bool isSent)
    {
        for (var at = 0; at < _latest.Count; at++) _latest[at] = (_latest[at].Message, isSent);
    }

    private void Put(WorkerMessage message)
    {
        var at = 0;
        while (at < _latest.Count && _latest[at].Message.KindCase != message.KindCase) at++;
        if (at == _latest.Count) _latest.Add((message, false));
        else _latest[at] = (message, false);
    }

    private void Keep(WorkerMessage message)
    {
        lock (_lock)
        {
            if (_end is not null) return;
            _progressAt = Elapsed;
            Put(message);
            WakeSoon();
        }
    }

    private void WakeSoon()
    {
        if (_isAwake) return;
        _isAwake = true;
        _ = WakeAsync(_quietUntil - Elapsed);
    }

    private async Task WakeAsync(TimeSpan after)
    {
        if (after > TimeSpan.Zero) await Task.Delay(after).ConfigureAwait(false);
        wake(this);
    }
}
