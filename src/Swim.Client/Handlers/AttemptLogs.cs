using Microsoft.Extensions.Logging;

namespace Swim.Client.Handlers;

/// <summary>Copies what is logged during an attempt, by whatever logger, into that attempt's log.</summary>
[ProviderAlias("Swim")]
internal sealed class AttemptLogs : ILoggerProvider, ILogger
{
    private static readonly string[] Levels = ["trace", "debug", "info", "warn", "error", "critical"];

    private volatile bool _isUsed;
    private bool _hasWarned;

    /// <summary>The attempt that the calling code belongs to.</summary>
    public AsyncLocal<AttemptOutbox?> Current { get; } = new();

    /// <summary>
    /// Says what to do if the application's logging does not use this provider: once in its log, and in that of the current attempt.
    /// Call it after a line of that level was <paramref name="written"/>, since Serilog asks its providers for loggers only then.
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

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel)) Current.Value!.Log(Levels[(int)logLevel], $"{formatter(state, exception)}\n{exception}".TrimEnd('\n'));
    }

    public void Dispose()
    {
    }
}
