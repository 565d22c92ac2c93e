using Microsoft.Extensions.Logging;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Node.Observability;
using Xunit;

namespace Swim.Node.Tests.Hosting;

public sealed class IdentityConflictLogTests : ILogger
{
    private readonly List<(LogLevel Level, int Event, string Text)> _lines = [];

    [Fact]
    public void Two_nodes_with_one_ID_are_an_error_that_names_both()
    {
        new NodeLog(this).Notice(new IdentityConflict(new NodeId(7), "one:7400", "other:7400"));
        var line = Assert.Single(_lines);
        Assert.Equal((LogLevel.Error, 1031), (line.Level, line.Event));
        Assert.Contains("one:7400 and other:7400", line.Text, StringComparison.Ordinal);
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _lines.Add((logLevel, eventId.Id, formatter(state, exception)));
}
