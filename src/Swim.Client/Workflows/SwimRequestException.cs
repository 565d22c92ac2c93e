namespace Swim.Client.Workflows;

/// <summary>The exception that <c>AskAsync</c> throws when a workflow method replies to a request with an error.</summary>
/// <remarks>
/// The error is the request's final reply, so repeating the request with the same event ID returns the same error. Failures to deliver the
/// request or its reply throw <see cref="SwimException"/> instead.
/// </remarks>
public sealed class SwimRequestException : Exception
{
    internal SwimRequestException(string code, string message)
        : base(message) => Code = code;

    /// <summary>
    /// Gets the code of the <see cref="TaskFailedException"/> or <see cref="StepFailedException"/> that the handler threw, or one of Swim's
    /// own codes, such as <c>UNREADABLE_VALUE</c>.
    /// </summary>
    public string Code { get; }
}
