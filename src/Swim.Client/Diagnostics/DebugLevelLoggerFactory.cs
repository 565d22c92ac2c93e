using Microsoft.Extensions.Logging;

namespace Swim.Client;

/// <summary>
/// Wraps the application's logger factory to lower the gRPC library's log entries to Debug. The library logs every failed call, although
/// the client retries the call or throws an exception anyway.
/// </summary>
internal sealed class DebugLevelLoggerFactory(ILoggerFactory loggers) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) => new Logger(loggers.CreateLogger(categoryName));

    public void AddProvider(ILoggerProvider provider) => loggers.AddProvider(provider);

    public void Dispose()
    {
        // The application owns the wrapped factory.
    }

    private sealed class Logger(ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(Lowered(logLevel));

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            var level = Lowered(logLevel);
            inner.Log(level, eventId, state, exception, formatter);
        }

        private static LogLevel Lowered(LogLevel level) => level is > LogLevel.Debug and < LogLevel.Critical ? LogLevel.Debug : level;
    }
}
