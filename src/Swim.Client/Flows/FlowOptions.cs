using System.Text.Json;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Jobs;
using Swim.Client.Values;

namespace Swim.Client.Flows;

/// <summary>Specifies the options for a run of a typed flow.</summary>
/// <example>
/// <code>
/// var options = new FlowOptions { Name = "checkout", Key = "order-7", Timeout = TimeSpan.FromHours(1) };
/// </code>
/// </example>
public sealed record FlowOptions
{
    private const string DefaultName = "flow";

    private static readonly JsonSerializerOptions DefaultJson = ValueJson.Complete(new SwimWorkerOptions().Json);

    /// <summary>Gets the workflow's name. The default is <c>flow</c>.</summary>
    public string Name { get; init; } = DefaultName;

    /// <summary>Gets a job key, such as <c>order-7</c>, that prevents duplicate runs. There is no key by default.</summary>
    /// <remarks>
    /// Starting a flow again with the same job key returns the existing run, even if the steps or the input have changed. You must also set
    /// <see cref="Name"/>, and you can't set <see cref="IdempotencyKey"/>.
    /// </remarks>
    public string? Key { get; init; }

    /// <summary>Gets what happens if another run has the same <see cref="Key"/>. The default is <see cref="KeyRule.Once"/>.</summary>
    public KeyRule IfKeyExists { get; init; }

    /// <summary>Gets the priority of steps that don't set their own. The default is <see cref="SwimPriority.Normal"/>.</summary>
    public SwimPriority? Priority { get; init; }

    /// <summary>Gets the maximum number of steps that can execute concurrently in one run. There is no limit by default.</summary>
    public int? MaxConcurrency { get; init; }

    /// <summary>Gets the time limit for the whole run, after which the run fails. There is no limit by default.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// Gets a value indicating whether the run waits on the minority side of a network partition. The default is <see langword="false"/>.
    /// </summary>
    /// <remarks>This option corresponds to <c>consistency: majority</c> in a workflow document.</remarks>
    public bool NeedsMajority { get; init; }

    /// <summary>Gets the run's namespace. The default is an empty string, which selects the default namespace.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>
    /// Gets an idempotency key that makes it safe to repeat the submission. The default is an empty string, which means no key.
    /// </summary>
    /// <remarks>
    /// Submitting the same flow and input with the same idempotency key returns the existing run. To allow a different flow or input, use
    /// <see cref="Key"/> instead.
    /// </remarks>
    public string IdempotencyKey { get; init; } = "";

    /// <summary>Gets the labels that you can use to search for the run. There are none by default.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>
    /// Gets the headers that every step can read from <see cref="TaskContext.Headers"/>. A run can have up to 64 headers, with a total size
    /// of 4 KiB.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>
    /// Gets the serializer options for the flow's values. They must match the handlers' <see cref="SwimWorkerOptions.Json"/>.
    /// </summary>
    /// <remarks>
    /// By default, the flow uses <see cref="SwimClientOptions.Json"/> if that is set, and otherwise the default options for handlers.
    /// </remarks>
    public JsonSerializerOptions Json { get; init => field = value.IsReadOnly ? value : ValueJson.Complete(value); } = DefaultJson;

    /// <summary>
    /// Gets a value indicating whether a step can receive <see langword="null"/> when its only parameter is a nullable record.
    /// </summary>
    /// <remarks>
    /// This option changes the flow's document, and therefore the ID of a run that has a <see cref="Key"/> or an
    /// <see cref="IdempotencyKey"/>. By default, it is off for such runs and for <c>ToDocument</c>, and on for all other runs.
    /// </remarks>
    public bool? PassNullRecords { get; init; }

    internal static FlowOptions Default { get; } = new();

    /// <summary>Gets the lookup that resolves the steps' lambdas to handlers.</summary>
    internal HandlerLookup Handlers { get; private init; } = HandlerLookup.None;

    /// <summary>
    /// Gets whether the flow is being submitted, as opposed to being called by a workflow method, which may be replaying a recorded call.
    /// </summary>
    internal bool IsSubmission { get; init; }

    /// <summary>Gets a callback that receives the sensitive paths of each step and wait while the document is written.</summary>
    internal Action<string>? OnSensitive { get; init; }

    /// <summary>Gets an error message if the key options are invalid, or null.</summary>
    internal string? KeyError => this switch
    {
        { Key: not null, IdempotencyKey.Length: > 0 } => "Set Key or IdempotencyKey, not both.",
        { Key: not null, Name: DefaultName } => "A flow with a Key needs a Name, which tells its runs from others that have such keys.",
        _ => JobOptionRules.CSharp.FindRuleError(IfKeyExists, Key) ?? Submission.FindKeyError(Key),
    };

    /// <summary>Returns a copy of these options for a run that an application with the specified handlers starts.</summary>
    internal FlowOptions For(HandlerLookup handlers) =>
        this with { Handlers = handlers, PassNullRecords = PassNullRecords ?? string.IsNullOrEmpty(Key ?? IdempotencyKey) };

    /// <summary>Returns these options with the client's JSON options, unless they have their own.</summary>
    internal FlowOptions For(ClientJson client) =>
        ReferenceEquals(Json, DefaultJson) && client.Configured is { } clientOptions ? this with { Json = clientOptions } : this;
}
