using Microsoft.Extensions.Logging;

namespace Swim.Client.Handlers;

/// <summary>
/// Provides the logger that copies everything that an application logs during an attempt into that attempt's log, which is stored with the
/// job. The current attempt is found through an <c>AsyncLocal</c>.
/// </summary>
[ProviderAlias("Swim")]
internal sealed class AttemptLogProvider : ILoggerProvider, ILogger
{
    private static readonly string[] Levels = ["trace", "debug", "info", "warn", "error", "critical"];

    private volatile bool _isUsed;
    private bool _hasWarned;

    /// <summary>Gets the outbox of the attempt that the calling code belongs to.</summary>
    public AsyncLocal<AttemptOutbox?> Current { get; } = new();

    /// <summary>
    /// Logs advice if the application's logging bypasses this provider: once in the application's log, and each time in the current
    /// attempt's log. Call this method after an entry of the level <paramref name="written"/> was logged, because Serilog asks its
    /// providers for loggers only then.
    /// </summary>
    public void HintIfBypassed(ILogger log, LogLevel written)
    {
        if (_isUsed || !log.IsEnabled(written)) return;
        if (!Interlocked.Exchange(ref _hasWarned, true)) WorkerLog.LogsNotKept(log);
        Current.Value?.Log(Levels[(int)LogLevel.Warning], WorkerLog.HowToKeepLogs);
    }

    public ILogger CreateLogger(string categoryName)
    {
        _isUsed = true;
        return this;
    }

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel)
    {
        try
        {
            return logLevel < LogLevel.None && Current.Value is not null;
        }
        catch (OutOfMemoryException)
        {
            // A thread's first read can allocate, and the caller may be a framework thread that is logging this very condition.
            return false;
        }
    }

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel)) Current.Value!.Log(Levels[(int)logLevel], $"{formatter(state, exception)}\n{exception}".TrimEnd('\n'));
    }

    public void Dispose()
    {
    }
}
