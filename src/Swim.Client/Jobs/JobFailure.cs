using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swim.Client.Jobs;

/// <summary>Describes a permanently failed job or flow to the handler that you register with <c>OnFailedForGood</c>.</summary>
/// <param name="Id">The ID of the job or flow that failed.</param>
/// <param name="Name">The name of the job's handler or of the flow.</param>
/// <param name="Key">The job key, or an empty string if the job has none.</param>
/// <param name="Code">
/// The error code: a <see cref="TaskFailedException.Code"/>, an exception's type name, or a built-in code such as those in
/// <see cref="SwimErrorCodes"/>.
/// </param>
/// <param name="Message">The message that describes the error.</param>
/// <param name="Attempts">The number of the last attempt, or 0 if no task failed, for example because a flow timed out.</param>
public sealed record JobFailure(
    [property: JsonPropertyName("id")] string Id,
    [property: JsonPropertyName("name")] string Name,
    [property: JsonPropertyName("key")] string Key,
    [property: JsonPropertyName("code")] string Code,
    [property: JsonPropertyName("message")] string Message,
    [property: JsonPropertyName("attempts")] int Attempts)
{
    [JsonIgnore]
    private FailureArguments? _arguments;

    private FailureArguments Arguments => _arguments ?? throw new InvalidOperationException(
        "This JobFailure can't load the job's arguments, because Swim didn't pass it to a handler. In a unit test, call WithArguments.");

    /// <summary>Loads one argument of the failed job from the cluster.</summary>
    /// <typeparam name="T">The type to deserialize to.</typeparam>
    /// <param name="name">The name of the handler's parameter or, if the handler takes a single record, of the record's property.</param>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The value of the argument.</returns>
    /// <exception cref="ArgumentException">The job has no argument with this name.</exception>
    /// <exception cref="JsonException">The value can't be deserialized as <typeparamref name="T"/>.</exception>
    /// <exception cref="SwimException">The job has been deleted, the caller may not read it, or the cluster is unavailable.</exception>
    /// <exception cref="InvalidOperationException">
    /// The failure is neither a handler's argument nor the result of <see cref="WithArguments"/>.
    /// </exception>
    public Task<T?> ArgumentAsync<T>(string name, CancellationToken cancel = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return Arguments.ReadAsync<T>(name, cancel);
    }

    /// <summary>Loads all arguments of the failed job, or the input of the failed flow, from the cluster.</summary>
    /// <typeparam name="T">
    /// A type with a property for each parameter, the single record that the handler takes, or <see cref="JsonElement"/> for any job.
    /// </typeparam>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>The arguments.</returns>
    /// <exception cref="JsonException">The value can't be deserialized as <typeparamref name="T"/>.</exception>
    /// <exception cref="SwimException">The job has been deleted, the caller may not read it, or the cluster is unavailable.</exception>
    /// <exception cref="InvalidOperationException">
    /// The failure is neither a handler's argument nor the result of <see cref="WithArguments"/>.
    /// </exception>
    public Task<T?> ArgumentsAsync<T>(CancellationToken cancel = default) => Arguments.ReadAsync<T>(cancel);

    /// <summary>Creates a copy that has the specified arguments, so that you can test a failure handler without a cluster.</summary>
    /// <param name="arguments">An object with a property for each argument, such as <c>new { orderId = 7 }</c>.</param>
    /// <returns>A copy that is equal to this failure.</returns>
    public JobFailure WithArguments(object arguments)
    {
        ArgumentNullException.ThrowIfNull(arguments);
        return WithSource(FailureArguments.Of(arguments));
    }

    /// <summary>Determines whether two failures have the same properties. The job's arguments aren't compared.</summary>
    /// <param name="other">The failure to compare with.</param>
    /// <returns><see langword="true"/> if the failures are equal; otherwise, <see langword="false"/>.</returns>
    public bool Equals(JobFailure? other) => other is not null
        && (Id, Name, Key, Code, Message, Attempts) == (other.Id, other.Name, other.Key, other.Code, other.Message, other.Attempts);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Id, Name, Key, Code, Message, Attempts);

    internal JobFailure WithSource(FailureArguments arguments) => this with { _arguments = arguments };
}
