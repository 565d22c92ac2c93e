using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;
using Swim.Client.Security;
using Swim.V1;

namespace Swim.Client;

/// <summary>
/// Classifies failed gRPC calls for the client's failover logic, and converts them into a <c>SwimException</c> with a useful message.
/// </summary>
internal static class CallFailure
{
    /// <summary>The error code for a call that reached no node.</summary>
    public const string Unreachable = "UNREACHABLE";

    /// <summary>The error code for a call that ran out of time.</summary>
    public const string Timeout = "TIMEOUT";

    /// <summary>The error code for a workflow that has been deleted.</summary>
    public const string Collected = "COLLECTED";

    // A node returns this code when it has more requests than it can answer in time.
    private const string Busy = "BUSY";
    private const string QueueFull = "QUEUE_FULL";

    private const string ErrorTrailer = "swim-error-bin";

    /// <summary>Returns true if another node might succeed, because this one is unreachable, unavailable, overloaded or too slow.</summary>
    public static bool IsServerSpecific(RpcException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded || IsBrokenConnection(failure)
        || ErrorOf(failure)?.Code is Busy or QueueFull or "RATE_LIMITED";

    /// <summary>Returns true if waiting may help. A failed TLS handshake is nearly always a mistake in the configuration.</summary>
    public static bool IsTransient(SwimException failure) => failure is { Retryable: true, Code: not "TLS_FAILED" };

    /// <summary>Returns true if a node has rejected the request, and would reject it again.</summary>
    public static bool IsPermanentRejection(RpcException failure) => ErrorOf(failure) is { Retryable: false };

    /// <summary>Returns true if the connection broke during the call, so that the server may have processed the request.</summary>
    public static bool MayHaveArrived(RpcException failure) =>
        CausesOf(failure).Any(IsCutConnection) && !CausesOf(failure).Any(static cause => cause is HandshakeException);

    /// <summary>
    /// Returns true if only a member that is down could respond. The call then isn't retried, because it shouldn't wait for a restart.
    /// </summary>
    public static bool NeedsMemberThatIsDown(SwimException failure) =>
        failure.Code == "NO_REPLICA_REACHABLE" && failure.RetryAfter > TimeSpan.Zero;

    /// <summary>
    /// Returns the more informative of two failures of one call. A server's own error ranks above a timeout, which ranks above an
    /// unreachable server.
    /// </summary>
    public static SwimException MoreInformative(SwimException? earlier, SwimException later)
    {
        return earlier is null || Rank(earlier) < Rank(later) ? later : earlier;
        static int Rank(SwimException failure) => failure.Code switch { Unreachable => 0, Timeout => 1, _ => 2 };
    }

    /// <summary>Returns a timeout error that also quotes the rejection of an earlier try, which is the likely cause.</summary>
    public static SwimException TimeoutAfterRejection(SwimException rejection, SwimException timeout)
    {
        var message = $"{timeout.Message} An earlier try was refused with {rejection.Code}: {rejection.Message}";
        return new SwimException(StatusCode.DeadlineExceeded, Timeout, message, true, inner: timeout.InnerException)
        {
            MayHaveArrived = timeout.MayHaveArrived,
        };
    }

    /// <summary>
    /// Converts <paramref name="failure"/> into the exception for the application. <paramref name="server"/> names the servers that were
    /// tried.
    /// </summary>
    public static SwimException Describe(RpcException failure, string server, string? advice = null)
    {
        if (IsUnknownMethod(failure))
        {
            var message = $"{server} doesn't support this call. Check that it is a node's gRPC port, and upgrade nodes before clients.";
            return new SwimException(failure.StatusCode, SwimErrorCodes.MemberTooOld, message, retryable: false, inner: failure);
        }

        if (ErrorOf(failure) is { } error) return Describe(failure.StatusCode, error, failure);
        if (CausesOf(failure).OfType<HandshakeException>().FirstOrDefault() is { } handshake)
        {
            var message = $"The token was not sent to {server}: {handshake.Message}.";

            // Error: TLS_FAILED (client). The TLS handshake failed, so the token wasn't sent.
            // Remedy: Check that the node uses TLS, and that the token is for its cluster.
            return new SwimException(StatusCode.Unavailable, "TLS_FAILED", message, true, inner: failure);
        }

        if (failure.StatusCode == StatusCode.DeadlineExceeded)
            return new SwimException(failure.StatusCode, Timeout,
                $"{server} did not answer in time. Try again, use another node, or increase the timeout.", true, inner: failure);
        advice ??= "Start one there, or use another address.";
        return IsBrokenConnection(failure)
            ? new SwimException(
                StatusCode.Unavailable, Unreachable, $"No node answers at {server} ({CauseOf(failure)}). {advice}", true, inner: failure)
            : new SwimException(failure.StatusCode, NameOf(failure.StatusCode), $"{server}: {failure.Status.Detail}",
                failure.StatusCode == StatusCode.Unavailable, inner: failure);
    }

    /// <summary>Converts an error that a node has returned into an exception.</summary>
    public static SwimException Describe(StatusCode status, Error error, Exception? inner = null)
    {
        var retryAfter = TimeSpan.FromMilliseconds(Math.Clamp(error.RetryAfterMs, 0, int.MaxValue));
        return new SwimException(status, error.Code, error.Message, error.Retryable, retryAfter, inner)
        {
            Holder = error.HasHolder ? error.Holder : null,
            IsKeyUnconfirmed = error.KeyUnconfirmed,
            Successor = error.HasSuccessor ? error.Successor : null,
            OfferedCallId = error.HasCallId ? error.CallId : null,
        };
    }

    /// <summary>Returns the failure with which a call of its own would have reported the error of a batch's entry.</summary>
    public static RpcException RejectionOf(StatusCode status, Error error) =>
        new(new Status(status, error.Message), new Metadata { { ErrorTrailer, error.ToByteArray() } });

    /// <summary>
    /// Returns an enum value's name as gRPC and protobuf write it, such as <c>INVALID_ARGUMENT</c> for <c>InvalidArgument</c>.
    /// </summary>
    public static string NameOf<T>(T value)
        where T : struct, Enum =>
        string.Concat(value.ToString().Select((c, i) => i > 0 && char.IsUpper(c) ? $"_{c}" : $"{char.ToUpperInvariant(c)}"));

    // A node also rejects unsupported features of a document with this status. For an unknown service or method, it keeps gRPC's own text.
    private static bool IsUnknownMethod(RpcException failure) => failure.StatusCode == StatusCode.Unimplemented
        && (ErrorOf(failure) is null || failure.Status.Detail is "Service is unimplemented." or "Method is unimplemented.");

    // A status from the server has no inner exception, so a network exception means that the connection failed, before or during the call.
    // A connect timeout shows up only as `Cancelled`. Callers have already ruled out a cancellation by the application.
    private static bool IsBrokenConnection(RpcException failure) => failure.StatusCode == StatusCode.Cancelled
        || (failure.StatusCode != StatusCode.DeadlineExceeded && CausesOf(failure).Any(IsNetworkError));

    private static bool IsNetworkError(Exception cause) => cause is HttpRequestException or SocketException || IsCutConnection(cause);

    // If the server closes the connection just as a response begins, HttpClient disposes of that response while gRPC is reading it.
    private static bool IsCutConnection(Exception cause) => cause is IOException or ObjectDisposedException;

    private static Error? ErrorOf(RpcException failure)
    {
        if (failure.Trailers.GetValueBytes(ErrorTrailer) is not { } bytes) return null;
        try
        {
            return Error.Parser.ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException)
        {
            return null; // The gRPC status still shows the kind of failure.
        }
    }

    private static string CauseOf(RpcException failure) =>
        CausesOf(failure).OfType<SocketException>().FirstOrDefault()?.Message ?? "the connection was cut";

    private static IEnumerable<Exception> CausesOf(RpcException failure)
    {
        for (var cause = failure.Status.DebugException; cause is not null; cause = cause.InnerException) yield return cause;
    }
}
