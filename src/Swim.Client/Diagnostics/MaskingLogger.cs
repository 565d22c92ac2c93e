using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Swim.Client.Syntax;

namespace Swim.Client;

/// <summary>
/// Masks sensitive values in log entries and their exceptions. An entry that contains such a value loses its structured properties, which
/// would reveal the value. Other entries pass through unchanged.
/// </summary>
internal sealed class MaskingLogger(ILogger log, Func<SensitiveMask?> maskOf) : ILogger
{
    public static ILogger Wrap(ILogger log, SensitiveMask? mask) => mask is null ? log : Create(log, mask);

    /// <summary>Returns the exception itself if it contains no sensitive value, and otherwise a masked substitute.</summary>
    [return: NotNullIfNotNull(nameof(exception))]
    public static Exception? Hide(Exception? exception, SensitiveMask? mask)
    {
        if (mask is null || exception?.ToString() is not { } text) return exception;
        var (message, hidden) = (mask.HideInText(exception.Message), mask.HideInText(text));
        if (hidden == text && message == exception.Message) return exception;

        // The type and the stack trace have no values, and are needed most when the message is missing.
        var isWithheld = hidden == SensitiveRemnants.Withheld || message == SensitiveRemnants.Withheld;
        return new MaskedException(message, isWithheld ? $"{exception.GetType()}: {message}\n{exception.StackTrace}" : hidden);
    }

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => log.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => log.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (maskOf() is not { } mask || !IsEnabled(logLevel))
        {
            log.Log(logLevel, eventId, state, exception, formatter);
            return;
        }

        var text = formatter(state, exception);
        var (hidden, hiddenException) = (mask.HideInText(text), Hide(exception, mask));
        if (hidden == text) log.Log(logLevel, eventId, state, hiddenException, formatter);
        else log.Log(logLevel, eventId, hidden, hiddenException, static (message, _) => message);
    }

    // This is a separate method, so that an attempt without a mask allocates no closure.
    private static MaskingLogger Create(ILogger log, SensitiveMask mask) => new(log, () => mask);

    [SuppressMessage("Design", "CA1064", Justification = "It is only logged, and never thrown.")]
    private sealed class MaskedException(string message, string details) : Exception(message)
    {
        public override string ToString() => details;
    }
}
