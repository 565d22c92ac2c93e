namespace Swim.Node.Transport;

/// <summary>
/// Formats the reason why an HTTP request failed. .NET keeps the actual cause, such as an untrusted certificate, in the innermost
/// exception.
/// </summary>
internal static class CauseText
{
    public static string Of(Exception fault)
    {
        var cause = fault.GetBaseException().Message;
        return fault.Message.Contains(cause, StringComparison.Ordinal) ? fault.Message : $"{fault.Message} {cause}";
    }
}
