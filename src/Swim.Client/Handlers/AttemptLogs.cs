using Microsoft.Extensions.Logging;

namespace Swim.Client.Handlers;

/// <summary>Copies what is logged during an attempt, by whatever logger, into that attempt's log.</summary>
[ProviderAlias("Swim")]
internal sealed class AttemptLogs : ILoggerProvider, ILogger
{
    private static readonly string[] Levels = ["trace", "debug", "info", "warn", "error", "critical"];

    /// <summary>The attempt that the calling code belongs to.</summary>
    public AsyncLocal<AttemptOutbox?> Current { get; } = new();

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel < LogLevel.None && Current.Value is not null;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel)) Current.Value!.Log(Levels[(int)logLevel], $"{formatter(state, exception)}\n{exception}".TrimEnd('\n'));
    }

    public void Dispose()
    {
    }
}
