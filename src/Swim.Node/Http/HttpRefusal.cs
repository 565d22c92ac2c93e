namespace Swim.Node.Http;

/// <summary>
/// The exception that rejects a request at the HTTP level, before any service is called. <c>HttpFailures</c> converts it to a response.
/// </summary>
internal sealed class HttpRefusal(int status, string code, string message) : Exception(message)
{
    /// <summary>The HTTP status.</summary>
    public int Status => status;

    /// <summary>The error code, as in <see cref="V1.Error.Code"/>.</summary>
    public string Code => code;
}
