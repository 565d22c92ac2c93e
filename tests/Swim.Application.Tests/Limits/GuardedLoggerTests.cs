using Microsoft.Extensions.Logging;
using Swim.Node.Observability;

namespace Swim.Application.Tests.Limits;

public sealed class GuardedLoggerTests
{
    [Fact]
    public void Only_an_entry_that_runs_out_of_memory_is_dropped()
    {
        using var provider = new ThrowingProvider();
        using var inner = new LoggerFactory([provider]);
        using var loggers = new GuardedLoggerFactory(inner);

        Assert.Null(Record.Exception(() => Log(new InsufficientMemoryException())));
        Assert.IsType<FormatException>(Record.Exception(() => Log(new FormatException())).InnerException);

        void Log(Exception failure) => loggers.CreateLogger("test").Log(LogLevel.Error, default, "", failure, static (text, _) => text);
    }

    private sealed class ThrowingProvider : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<T>(T state) where T : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
            throw exception!;

        public void Dispose()
        {
        }
    }
}
