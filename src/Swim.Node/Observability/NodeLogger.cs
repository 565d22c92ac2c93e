using System.Collections;
using Microsoft.Extensions.Logging;
using Swim.Node.Configuration;

namespace Swim.Node.Observability;

/// <summary>
/// Every line of a node passes here. It gets the field Node: several nodes may share a process, and many a place where logs are kept.
/// That is not a scope, which would belong to a flow of calls: the node's loops have threads of their own. And it loses its
/// <see cref="ControlCharacters"/>, since codes, names and messages in it come from users.
/// </summary>
internal sealed class NodeLogger(ILogger inner, string node) : ILogger
{
    /// <summary>True in an application, which has settings in place of flags.</summary>
    public bool NamesSettings { get; init; }

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!inner.IsEnabled(logLevel)) return;
        try
        {
            var line = new Line<TState>(node, state, formatter, NamesSettings && eventId.Id != PoolLog.PrintedId);
            inner.Log(logLevel, eventId, line, Clean(exception), static (line, exception) => line.Format(exception));
        }
        catch (AggregateException)
        {
            // A provider of the application has thrown, and the others have the line. That must not end the loop that wrote it.
        }
    }

    private static string Clean(string text) => ControlCharacters.Escape(text).Replace('\n', ' ');

    private static Exception? Clean(Exception? exception) =>
        exception?.ToString() is { } text && ControlCharacters.Escape(text) is var clean && clean != text
            ? new EscapedException(Clean(exception.Message), clean)
            : exception;

    private sealed class EscapedException(string message, string text) : Exception(message)
    {
        public override string ToString() => text;
    }

    private sealed class Line<TState>(string node, TState state, Func<TState, Exception?, string> formatter, bool namesSettings)
        : IReadOnlyList<KeyValuePair<string, object?>>
    {
        private readonly IReadOnlyList<KeyValuePair<string, object?>> _fields = state as IReadOnlyList<KeyValuePair<string, object?>> ?? [];

        public int Count => _fields.Count + 1;

        // Some providers make their own text of the fields.
        public KeyValuePair<string, object?> this[int index] => index == 0 ? new("Node", node)
            : _fields[index - 1] is { Value: string text } field ? new(field.Key, Word(text))
            : _fields[index - 1];

        public string Format(Exception? exception) => Word(formatter(state, exception));

        public IEnumerator<KeyValuePair<string, object?>> GetEnumerator()
        {
            for (var i = 0; i < Count; i++) yield return this[i];
        }

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        public override string ToString() => Format(null);

        private string Word(string text) => Clean(namesSettings ? SettingNames.InPlaceOfFlags(text) : text);
    }
}
