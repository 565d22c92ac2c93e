using Microsoft.Extensions.Logging;
using Swim.Client;

namespace Swim.Node.Observability;

/// <summary>
/// Drops log entries for which there is no memory. The node's web server logs an <see cref="OutOfMemoryException"/> from a catch block on
/// its timer thread, where a second one would abort the application.
/// </summary>
internal sealed class GuardedLoggerFactory(LoggerFactory inner) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) => new GuardedLogger(inner.CreateLogger(categoryName));

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose() => inner.Dispose();

    private sealed class GuardedLogger(ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            try
            {
                inner.Log(logLevel, eventId, state, exception, formatter);
            }
            catch (Exception failure) when (OutOfMemory.Caused(failure))
            {
                // Reporting this would need memory too.
            }
        }
    }
}
