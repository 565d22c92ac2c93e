using Google.Protobuf;
using Google.Protobuf.Collections;
using Swim.Client.Syntax;
using Swim.Client.Workflows;

namespace Swim.V1;

/// <summary>
/// Exposes the fields that <see cref="SubmitWorkflowRequest"/> and <see cref="EnqueueJobRequest"/> have in common, so that clients and
/// nodes handle keys, headers and continuations in one place. The proto file documents each field.
/// </summary>
internal interface ISubmitRequest : IMessage
{
    string Namespace { get; }

    string IdempotencyKey { get; set; }

    IfKeyExists IfKeyExists { get; }

    /// <summary>Gets whether the key has a rule other than the default one, which lets later jobs reuse the key.</summary>
    bool HasKeyRule { get; }

    bool KeyIsCustom { get; }

    bool SuggestKey { get; set; }

    string CallId { get; set; }

    bool CallIsNew { get; set; }

    RepeatedField<string> Aliases { get; }

    MapField<string, string> Headers { get; }

    string After { get; }

    bool EvenIfFailed { get; }

    bool EvenIfCancelled { get; }

    long MaxDelayMs { get; }

    string FailureHandler { get; set; }

    string EnqueuedBy { get; set; }

    bool FromOutbox { get; }

    AckLevel Ack { get; }

    int WaitMs { get; set; }
}

/// <content>Implements the interface that the request shares with that of a job.</content>
public sealed partial class SubmitWorkflowRequest : ISubmitRequest
{
    bool ISubmitRequest.HasKeyRule => HasKeyRule;

    /// <inheritdoc cref="ISubmitRequest.HasKeyRule"/>
    internal bool HasKeyRule => IfKeyExists > IfKeyExists.Once;
}

/// <content>Implements the interface that the request shares with that of a document.</content>
public sealed partial class EnqueueJobRequest : ISubmitRequest
{
    string ISubmitRequest.IdempotencyKey
    {
        get => Key;
        set => Key = value;
    }

    bool ISubmitRequest.HasKeyRule => HasKeyRule;

    bool ISubmitRequest.KeyIsCustom => !KeyIsGenerated && !HasKeyRule && GeneratedKeyFormat.Matches(Key);

    bool ISubmitRequest.FromOutbox => false;

    /// <inheritdoc cref="ISubmitRequest.HasKeyRule"/>
    internal bool HasKeyRule => IfKeyExists > IfKeyExists.Once;

    /// <summary>Gets whether the job runs a workflow method instead of a handler.</summary>
    internal bool IsWorkflow => Handler.StartsWith(SwimWorkflowAttribute.Prefix, StringComparison.Ordinal);

    /// <summary>Gets whether the job's attempts may start only with a majority of its owners.</summary>
    internal bool NeedsMajority => Consistency.Equals("majority", StringComparison.OrdinalIgnoreCase);
}
