namespace Swim.Node.Transport;

/// <summary>
/// Formats the reason why an HTTP request failed. .NET keeps the actual cause, such as an untrusted certificate, in the innermost
/// exception.
/// </summary>
internal static class CauseText
{
    public static string Of(Exception exception)
    {
        var cause = exception.GetBaseException().Message;
        return exception.Message.Contains(cause, StringComparison.Ordinal) ? exception.Message : $"{exception.Message} {cause}";
    }
}
