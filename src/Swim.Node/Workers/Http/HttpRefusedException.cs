namespace Swim.Node.Workers.Http;

/// <summary>
/// The exception that is thrown when an HTTP tool's request or redirect would go to an address that isn't allowed. Nothing was sent to that
/// address.
/// </summary>
internal sealed class HttpRefusedException(string message) : Exception(message);
