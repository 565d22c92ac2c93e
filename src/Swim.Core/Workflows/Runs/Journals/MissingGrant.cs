using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Writes and recognizes the error of a run that is blocked because its submitter lacks a grant. The error has no field for the tool, and
/// release 0.6.0 has stored it with this wording, so the wording must not change.
/// </summary>
internal static class MissingGrant
{
    // Error: INVALID_DECISION (blocked run). The node rejected something that the method did, or a step lacks a grant.
    // Remedy: Correct the call in the message, or
    // [add the missing grant](docs/operations/tls-and-tokens.md#unblock-a-run-that-lacks-a-grant).
    private const string Code = "INVALID_DECISION";

    private const string Suffix = ", for which the submitter had no grant";

    /// <summary>Returns the end of a sentence whose subject is the work that uses the tool.</summary>
    public static string Describe(string tool) => $"uses {tool}{Suffix}";

    /// <summary>Returns the tool whose grant is missing, or null if the run is blocked for another reason.</summary>
    public static string? ToolOf(TaskFailure? block)
    {
        // Only the end of the message is examined, because a caller's data can appear earlier in other messages with this code.
        if (block is not { Code: Code, Message: var message } || !message.EndsWith($"{Suffix}.", StringComparison.Ordinal)) return null;
        return message[..^(Suffix.Length + 1)].Split(' ') is [.., "uses", var tool] ? tool : null;
    }

    /// <summary>Says how to unblock a run. <paramref name="run"/> is null if the advice is for several runs.</summary>
    public static string AdviceFor(string tool, WorkflowId? run) => MethodGrants.CanDelegate(tool)
        ? $"To unblock all such runs, add {tool} to Grants in the method's SwimWorkflow attribute, and deploy it. "
            + $"To unblock one run, use a token that has the grant {tool} to run 'swim retry {run?.ToString() ?? "ID"}'."
        : $"Only the submitter's token can allow {tool}. Cancel the run, and submit it again with a token that has this grant.";
}
