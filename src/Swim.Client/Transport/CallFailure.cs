using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;
using Swim.Client.Security;
using Swim.V1;

namespace Swim.Client;

/// <summary>Tells what a failed call means: whose failure it was, and what to say about it.</summary>
internal static class CallFailure
{
    /// <summary>No node answered.</summary>
    public const string Unreachable = "UNREACHABLE";

    /// <summary>The time for the call ran out.</summary>
    public const string Timeout = "TIMEOUT";

    /// <summary>The workflow was deleted.</summary>
    public const string Collected = "COLLECTED";

    // Said by a node that was given more than it can answer in time.
    private const string Busy = "BUSY";
    private const string QueueFull = "QUEUE_FULL";

    private const string ErrorTrailer = "swim-error-bin";

    /// <summary>True when another node may do better: this one cannot be reached, cannot serve the call now, has too much to do or is too slow.</summary>
    public static bool IsOfThisServer(RpcException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded || IsBrokenConnection(failure)
        || ErrorOf(failure)?.Code is Busy or QueueFull or "RATE_LIMITED";

    /// <summary>True if a node has rejected the request, and would reject it again.</summary>
    public static bool IsPermanentRefusal(RpcException failure) => ErrorOf(failure) is { Retryable: false };

    /// <summary>True where the connection broke during the call, so that the server may have done what it asked.</summary>
    public static bool MayHaveArrived(RpcException failure) =>
        CausesOf(failure).Any(IsCutConnection) && !CausesOf(failure).Any(static cause => cause is HandshakeException);

    /// <summary>True where only a member which is down could answer. A request should not wait for its restart.</summary>
    public static bool AwaitsMember(SwimException failure) => failure.Code == "NO_REPLICA_REACHABLE" && failure.RetryAfter > TimeSpan.Zero;

    /// <summary>Of two failures of one call the one that tells more: what a server said before its silence, its silence before its absence.</summary>
    public static SwimException MoreTelling(SwimException? one, SwimException other)
    {
        return one is null || Rank(one) < Rank(other) ? other : one;
        static int Rank(SwimException failure) => failure.Code switch { Unreachable => 0, Timeout => 1, _ => 2 };
    }

    /// <summary>A timeout that also quotes the refusal of an earlier try, which is its likely cause.</summary>
    public static SwimException After(SwimException refusal, SwimException timeout)
    {
        var message = $"{timeout.Message} An earlier try was refused with {refusal.Code}: {refusal.Message}";
        return new SwimException(StatusCode.DeadlineExceeded, Timeout, message, true, inner: timeout.InnerException)
        {
            MayHaveArrived = timeout.MayHaveArrived,
        };
    }

    /// <summary>What <paramref name="failure"/> is to the caller; <paramref name="server"/> names the server or servers that were asked.</summary>
    public static SwimException Describe(RpcException failure, string server, string? advice = null)
    {
        if (ErrorOf(failure) is { } error) return Describe(failure.StatusCode, error, failure);
        if (CausesOf(failure).OfType<HandshakeException>().FirstOrDefault() is { } handshake)
        {
            var message = $"The token was not sent to {server}: {handshake.Message}.";
            return new SwimException(StatusCode.Unavailable, "TLS_FAILED", message, true, inner: failure);
        }

        if (failure.StatusCode == StatusCode.DeadlineExceeded)
            return new SwimException(failure.StatusCode, Timeout, $"{server} did not answer in time. Try again, use another node, or increase the timeout.", true, inner: failure);
        advice ??= "Start one there, or use another address.";
        return IsBrokenConnection(failure)
            ? new SwimException(
                StatusCode.Unavailable, Unreachable, $"No node answers at {server} ({CauseOf(failure)}). {advice}", true, inner: failure)
            : new SwimException(failure.StatusCode, NameOf(failure.StatusCode), $"{server}: {failure.Status.Detail}", failure.StatusCode == StatusCode.Unavailable, inner: failure);
    }

    /// <summary>What a node has said.</summary>
    public static SwimException Describe(StatusCode status, Error error, Exception? inner = null)
    {
        var after = TimeSpan.FromMilliseconds(Math.Clamp(error.RetryAfterMs, 0, int.MaxValue));
        return new SwimException(status, error.Code, error.Message, error.Retryable, after, inner)
        {
            Holder = error.HasHolder ? error.Holder : null,
            Successor = error.HasSuccessor ? error.Successor : null,
            OfferedCallId = error.HasCallId ? error.CallId : null,
        };
    }

    /// <summary>The name that gRPC or a proto gives a value in writing: <c>INVALID_ARGUMENT</c> for InvalidArgument.</summary>
    public static string NameOf<T>(T value)
        where T : struct, Enum =>
        string.Concat(value.ToString().Select((c, i) => i > 0 && char.IsUpper(c) ? $"_{c}" : $"{char.ToUpperInvariant(c)}"));

    // What a server sends carries no exception: with one of the network the connection failed, before the call or during it.
    // A connection that took too long to open ends the call as cancelled, without a word; whether the caller cancelled is asked before.
    private static bool IsBrokenConnection(RpcException failure) => failure.StatusCode == StatusCode.Cancelled
        || (failure.StatusCode != StatusCode.DeadlineExceeded && CausesOf(failure).Any(IsOfNetwork));

    private static bool IsOfNetwork(Exception cause) => cause is HttpRequestException or SocketException || IsCutConnection(cause);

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
            return null; // The status itself still says what kind of failure it was.
        }
    }

    private static string CauseOf(RpcException failure) =>
        CausesOf(failure).OfType<SocketException>().FirstOrDefault()?.Message ?? "the connection was cut";

    private static IEnumerable<Exception> CausesOf(RpcException failure)
    {
        for (var cause = failure.Status.DebugException; cause is not null; cause = cause.InnerException) yield return cause;
    }
}
