using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Swim.Cli.Output;
using Swim.Node.Observability;
using Swim.Node.Tests.Security;
using Xunit;

namespace Swim.Node.Tests.Language;

/// <summary>What users write reaches no log and no terminal with characters that would be obeyed there.</summary>
[Collection(nameof(TwoNodes))]
public sealed class ControlCharacterTests(TwoNodes nodes)
{
    private const string Odd = "a\e[31m\a\r\u007F\u009B\u202E\u2066z";
    private const string Escaped = @"a\u001b[31m\u0007\u000d\u007f\u009b\u202e\u2066z";

    [Fact]
    public async Task The_log_and_every_command_show_a_workflow_without_them_and_JSON_keeps_its_values()
    {
        var odd = JsonSerializer.Serialize(Odd);
        var file = nodes.Save("odd.json", $$"""
            { "name": "n\u202E", "labels": { "l": "v\u202E" }, "tasks": [
              { "id": "good", "tool": "builtin:echo", "arguments": { "value": {{odd}} } },
              { "id": "bad", "tool": "builtin:fail", "arguments": { "code": {{odd}}, "message": {{odd}} }, "depends_on": ["good"] } ] }
            """);
        var id = (await nodes.PrintAsync("submit", file)).Trim();
        string[][] commands =
        [
            ["watch", id], ["get", id], ["get", id, "--task", "good"], ["get", id, "--task", "bad"], ["list"], ["explain", id],
            ["history", id], ["logs", id, "bad"], ["graph", id], ["graph", file], ["plan", file], ["validate", file], ["run", file],
        ];
        foreach (var command in commands.SelectMany(static words => new[] { words, [.. words, "-o", "json"] }))
        {
            var (_, printed, error) = await nodes.SwimAsync(command);
            Assert.NotEmpty(printed + error);
            Assert.DoesNotContain(printed + error, IsObeyed);
        }

        var shown = JsonNode.Parse((await nodes.SwimAsync("get", id, "-o", "json")).Out)!;
        Assert.Equal("n\u202E", (string?)shown["name"]);
        Assert.Equal(Odd, (string?)shown["tasks"]!.AsArray().Single(static task => (string?)task!["id"] == "bad")!["error"]!["code"]);
        await ClosedCluster.UntilAsync(() => nodes.Logged.Any(static line => line.Contains($"failed with {Escaped}, attempt")));
        Assert.DoesNotContain(string.Concat(nodes.Logged), IsObeyed);
    }

    [Fact]
    public async Task A_command_cannot_print_them_by_any_method()
    {
        using var printed = new StringWriter();
        await using var guarded = new EscapingWriter(printed);
        guarded.Write(Odd.AsSpan());
        guarded.WriteLine(Odd);
        await guarded.WriteLineAsync(Odd);
        await guarded.WriteAsync('\e');
        Assert.Equal($"{Escaped}{Escaped}\n{Escaped}\n\\u001b", printed.ToString());
        Assert.Equal(Odd, JsonSerializer.Deserialize<string>($"\"{Escaped}\""));
    }

    [Fact]
    public void The_logger_of_an_application_gets_clean_fields_and_exceptions_and_may_throw()
    {
        var provider = new Throwing();
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(provider));
        var write = LoggerMessage.Define<string>(LogLevel.Error, 1, "Code {Code}");

        write(new NodeLogger(loggers.CreateLogger("c"), "n"), Odd + "\n", new IOException(Odd));

        Assert.Equal([$"Code {Escaped} ", "n", $"{Escaped} ", "Code {Code}", Escaped, $"System.IO.IOException: {Escaped}"], provider.Seen);
    }

    private static bool IsObeyed(char unit) => (char.IsControl(unit) && unit is not ('\n' or '\t')) || unit is '\u202E' or '\u2066';

    private sealed class Throwing : ILoggerProvider, ILogger
    {
        public List<string> Seen { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter)
        {
            var fields = ((IEnumerable<KeyValuePair<string, object?>>)state!).Select(static field => $"{field.Value}");
            Seen.AddRange([formatter(state, exception), .. fields, exception!.Message, $"{exception}"]);
            throw new InvalidOperationException("The log is closed.");
        }

        public void Dispose()
        {
        }
    }
}
