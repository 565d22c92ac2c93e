using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Swim.Core.Contract;
using Swim.Core.Primitives;

namespace Swim.Node.Calls;

/// <summary>Failures of the API: a gRPC status with <see cref="V1.Error"/> in the trailer <c>swim-error-bin</c>.</summary>
internal static class ApiErrors
{
    /// <summary>The trailer's name.</summary>
    public const string Trailer = "swim-error-bin";

    private const string Pushback = "grpc-retry-pushback-ms";

    public static RpcException Of(StatusCode status, string code, string message, bool retryable = false, TimeSpan retryAfter = default) =>
        Of(status, new() { Code = code, Message = message, Retryable = retryable, RetryAfterMs = (long)retryAfter.TotalMilliseconds });

    public static RpcException Of(StatusCode status, V1.Error error)
    {
        var trailers = new Metadata { { Trailer, error.ToByteArray() } };
        // Stock clients with a retry policy wait for as long by themselves.
        if (error.RetryAfterMs > 0) trailers.Add(Pushback, error.RetryAfterMs.ToString(CultureInfo.InvariantCulture));
        return new RpcException(new Status(status, error.Message), trailers);
    }

    public static RpcException Invalid(string message) => Of(StatusCode.InvalidArgument, "INVALID_ARGUMENT", message);

    public static RpcException Of(Refused refused) => refused.Reason switch
    {
        _ when refused.Call is { } call =>
            Of(StatusCode.FailedPrecondition, new V1.Error { Code = refused.Code, Message = refused.Message, CallId = call.ToString() }),
        _ when refused.Holder is { } holder => Of(
            refused.Reason == RefusalReason.FailedPrecondition ? StatusCode.FailedPrecondition : StatusCode.AlreadyExists,
            new V1.Error { Code = refused.Code, Message = refused.Message, Holder = holder.ToString() }),
        _ when refused.Successor is { } next =>
            Of(StatusCode.FailedPrecondition, new V1.Error { Code = refused.Code, Message = refused.Message, Successor = next.ToString() }),
        RefusalReason.NotFound => Of(StatusCode.NotFound, refused.Code, refused.Message),
        RefusalReason.AlreadyExists => Of(StatusCode.AlreadyExists, refused.Code, refused.Message),
        RefusalReason.FailedPrecondition => Of(StatusCode.FailedPrecondition, refused.Code, refused.Message),
        RefusalReason.ResourceExhausted => Of(StatusCode.ResourceExhausted, refused.Code, refused.Message, true, refused.RetryAfter),
        _ => Of(StatusCode.Unavailable, refused.Code, refused.Message, true, refused.RetryAfter),
    };

    /// <summary>The code of a failed call to another node; that of its status where it tells none.</summary>
    public static string CodeOf(RpcException failure) => ErrorOf(failure)?.Code ?? failure.StatusCode.ToString();

    /// <summary>Returns the run at which a failed call is to be repeated, or null.</summary>
    public static WorkflowId? SuccessorOf(RpcException failure) => WorkflowId.TryParse(ErrorOf(failure)?.Successor, out var id) ? id : null;

    public static RpcException Busy() =>
        Of(StatusCode.ResourceExhausted, "BUSY", "This node is overloaded. Try again later, or use another node.", true);

    private static V1.Error? ErrorOf(RpcException failure)
    {
        try
        {
            return failure.Trailers.GetValueBytes(Trailer) is { } bytes ? V1.Error.Parser.ParseFrom(bytes) : null;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
