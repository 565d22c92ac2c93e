using System.Collections;
using Microsoft.Extensions.Logging;
using Swim.Node.Configuration;

namespace Swim.Node.Observability;

/// <summary>
/// A logger decorator for all of a node's log entries. It adds the field <c>Node</c>, because several nodes may share a process or a log
/// store. It also escapes <see cref="ControlCharacters"/>, because error codes, names and messages come from users.
/// </summary>
/// <remarks>
/// The field isn't added through a logging scope. A scope follows an asynchronous flow, whereas the node's loops run on their own threads.
/// </remarks>
internal sealed class NodeLogger(ILogger inner, string node) : ILogger
{
    /// <summary>True in an application, where messages should name configuration keys instead of the flags of <c>swim node</c>.</summary>
    public bool UsesSettingNames { get; init; }

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!inner.IsEnabled(logLevel)) return;
        try
        {
            var line = new EntryState<TState>(node, state, formatter, UsesSettingNames && eventId.Id != PoolLog.PrintedId);
            inner.Log(logLevel, eventId, line, Clean(exception), static (line, exception) => line.Format(exception));
        }
        catch (AggregateException)
        {
            // One of the application's providers has thrown, and the other providers have received the entry. That must not stop the loop
            // that logged it.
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

    private sealed class EntryState<TState>(string node, TState state, Func<TState, Exception?, string> formatter, bool usesSettingNames)
        : IReadOnlyList<KeyValuePair<string, object?>>
    {
        private readonly IReadOnlyList<KeyValuePair<string, object?>> _fields = state as IReadOnlyList<KeyValuePair<string, object?>> ?? [];

        public int Count => _fields.Count + 1;

        // String fields are rewritten too, because some providers format their own text from the fields.
        public KeyValuePair<string, object?> this[int index] => index == 0 ? new("Node", node)
            : _fields[index - 1] is { Value: string text } field ? new(field.Key, Rewrite(text))
            : _fields[index - 1];

        public string Format(Exception? exception) => Rewrite(formatter(state, exception));

        public IEnumerator<KeyValuePair<string, object?>> GetEnumerator()
        {
            for (var i = 0; i < Count; i++) yield return this[i];
        }

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        public override string ToString() => Format(null);

        private string Rewrite(string text) => Clean(usesSettingNames ? SettingNames.ReplaceFlags(text) : text);
    }
}
