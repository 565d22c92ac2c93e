using Grpc.Core;

namespace Swim.Client;

/// <summary>The exception that is thrown when the cluster rejects a call or doesn't respond.</summary>
/// <remarks>
/// Use <see cref="Code"/> to handle specific errors. The message is intended for people, and suggests a fix if one is known. After
/// <c>UNREACHABLE</c> or <c>TIMEOUT</c>, the call may still have taken effect.
/// </remarks>
/// <example>
/// <code>
/// try
/// {
///     await jobs.TriggerScheduleAsync("digest");
/// }
/// catch (SwimException exception) when (exception.Code == SwimErrorCodes.ScheduleNotFound)
/// {
///     logger.LogWarning("The digest isn't scheduled");
/// }
/// </code>
/// </example>
public class SwimException : Exception
{
    /// <summary>Initializes a new instance of the <see cref="SwimException"/> class.</summary>
    /// <param name="status">The gRPC status code.</param>
    /// <param name="code">The Swim error code.</param>
    /// <param name="message">The message that describes the error.</param>
    /// <param name="retryable"><see langword="true"/> if the same call might succeed later; otherwise, <see langword="false"/>.</param>
    /// <param name="retryAfter">The suggested retry delay, or zero for no suggestion.</param>
    /// <param name="inner">The exception that caused this exception, if any.</param>
    public SwimException(
        StatusCode status, string code, string message, bool retryable, TimeSpan retryAfter = default, Exception? inner = null)
        : base(message, inner) => (Status, Code, Retryable, RetryAfter) = (status, code, retryable, retryAfter);

    /// <summary>Gets the gRPC status code, which identifies the general category of the error.</summary>
    public StatusCode Status { get; }

    /// <summary>Gets the stable, uppercase error code, which is more specific than <see cref="Status"/>.</summary>
    /// <remarks>
    /// <see cref="SwimErrorCodes"/> defines the common codes. The client itself reports <c>UNREACHABLE</c> or <c>TIMEOUT</c> when no node
    /// responds.
    /// </remarks>
    public string Code { get; }

    /// <summary>Gets a value indicating whether the error is transient, so that the same call might succeed later.</summary>
    public bool Retryable { get; }

    /// <summary>Gets the retry delay that the node suggested, or <see cref="TimeSpan.Zero"/> if it didn't suggest one.</summary>
    public TimeSpan RetryAfter { get; }

    /// <summary>
    /// Gets the ID of the job or workflow that caused a <c>KEY_TAKEN</c> error. The value is <see langword="null"/> for other errors, or if
    /// the node didn't report the ID.
    /// </summary>
    public string? Holder { get; init; }

    /// <summary>
    /// Gets a value indicating whether no majority of the nodes has confirmed that <see cref="Holder"/> has its key. If so, other work
    /// may still get the key.
    /// </summary>
    public bool IsKeyUnconfirmed { get; init; }

    /// <summary>Gets the call ID with which to repeat the request after a <c>CALL_OUT_OF_ORDER</c> error.</summary>
    internal string? OfferedCallId { get; init; }

    /// <summary>Gets the run at which to repeat the call, if a workflow method has continued as a new run.</summary>
    internal string? Successor { get; init; }

    /// <summary>
    /// Gets or sets whether a node may have received the request, for example because the connection broke during one of the tries.
    /// </summary>
    internal bool MayHaveArrived { get; set; }
}
